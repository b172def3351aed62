# A cluster with certificates from a company's intermediate authority. Each spec continues where the previous one ended.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    Add-Content "$env:MACHINES/hosts" '192.0.2.4 d.corp.example'
    New-Machine a b c d
    Copy-Program a b c d
    $machines = New-PSSession -HostName a, b, c
    $pki = (New-Item -ItemType Directory "$TestDrive/pki").FullName
    $curve = 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256'
    $password = ConvertTo-SecureString "pfx $([char] 0xE4) $secret " -AsPlainText
    [IO.File]::WriteAllText("$pki/password", "pfx $([char] 0xE4) $secret ")

    function New-Signed([string] $Name, [string] $Issuer, [string] $Extension, [string[]] $Key = $curve) {
        $signer = if ($Issuer) { '-CA', "$pki/$Issuer.crt", '-CAkey', "$pki/$Issuer.key" }
        $extensions = $Extension -split ';' | ForEach-Object { '-addext', $_ }
        openssl req -x509 -config /dev/null -newkey @Key -nodes -keyout "$pki/$Name.key" -out "$pki/$Name.crt" -subj "/CN=$Name" -days 30 @signer @extensions 2>$null
    }

    # Like the files of most authorities, the PFX file has the intermediate but not the root.
    function New-Server([string] $Name, [string[]] $Hosts, [string[]] $Key = $curve) {
        New-Signed $Name issuing "subjectAltName=$($Hosts -replace '^', 'DNS:' -join ',');extendedKeyUsage=serverAuth" $Key
        openssl pkcs12 -export -in "$pki/$Name.crt" -inkey "$pki/$Name.key" -certfile "$pki/issuing.crt" -passout "file:$pki/password" -out "$pki/$Name.pfx"
        "$pki/$Name.pfx", "$pki/root.crt"
    }

    # Connects like a client that trusts only the company's root.
    function Get-Presented {
        $args | ForEach-Object {
            $lines = '' | openssl s_client -connect "${_}:2379" -verify_hostname $_ -verify_return_error -CAfile "$pki/root.crt" -no-CApath -no-CAstore 2>$null
            $lines -match '^subject=' -replace '.*= ?'
        }
    }

    New-Signed root '' 'basicConstraints=critical,CA:true'
    New-Signed issuing root 'basicConstraints=critical,CA:true'
}

AfterAll {
    Get-PSSession | Remove-PSSession
    Save-Journal a b c d
}

Describe 'A cluster with the certificates of a company' {
    It 'is not installed if a certificate has <Case>' -ForEach @(
        @{ Case = 'another name'; Files = { New-Server wrong x }; Problem = 'a: *not valid for a; its names are x*' }
        @{ Case = 'no chain'; Files = { $null = New-Server bare a; "$pki/bare.crt" }; Problem = 'a: the chain is incomplete*CN=issuing*' }
        @{ Case = 'another key'; Files = { "$pki/bare.crt", "$pki/wrong.key" }; Problem = 'a: */pki/wrong.key: not the private key*/pki/bare.crt*' }
    ) {
        Get-Failure KvCertificateInvalid {
            Install-KvCluster corp (Get-Machine a) -Credential $root -CertificateFile (& $Files) -CertificatePassword $password -WhatIf
        } | Should -BeLike "$Problem*Nothing was changed."
        "$env:MACHINES/a/etc/kvnode" | Should -Not -Exist
    }

    It 'is installed from PFX and PEM files, and the machines do not keep the password' {
        $null = New-Server b1 b
        $files = @{ a = New-Server a1 a; b = "$pki/b1.crt", "$pki/issuing.crt", "$pki/root.crt" }
        $cluster = Install-KvCluster corp (Get-Machine a b) -Credential $root -CertificateFile $files -CertificatePassword $password -Verbose 4>"$TestDrive/said" 6>&1 |
            Tee-Object "$TestDrive/told" | Select-Object -Last 1
        $null = $cluster | Connect-KvCluster
        Set-KvKey greeting hello
        Get-Presented a b | Should -Be a1, b1
        Get-ChildItem "$env:MACHINES/[ab]/etc/kvnode/*", "$TestDrive/said", "$TestDrive/told" | Select-String $secret | Should -BeNullOrEmpty
        ssh a stat -c %a:%U:%G /etc/kvnode/client-port.pfx | Should -Be 640:root:kvnode
        ssh a curl -s --cacert /etc/kvnode/ca.crt https://localhost:2379/readyz | Should -Be ok
    }

    It 'adds a machine only with a certificate' {
        Get-Failure KvMachineUnfit { Install-KvCluster corp $machines -Credential $root } | Should -BeLike 'c: other members have their own*'
        $null = Install-KvCluster corp $machines -Credential $root -CertificateFile @{ c = New-Server c1 c } -CertificatePassword $password | Connect-KvCluster
        Get-Presented c | Should -Be c1
        Assert-Cluster a b c
    }

    It 'has an audit log and refuses other web origins on all machines' {
        foreach ($name in 'a', 'b', 'c') {
            curl -s -o /dev/null -w '%{http_code}' --cacert "$pki/root.crt" -H 'Origin: https://other.example' -d '{}' "https://${name}:2379/v3/auth/status" | Should -Be 403
            $null = curl -s --cacert "$pki/root.crt" -d '{"name":"nobody","password":"x"}' "https://${name}:2379/v3/auth/authenticate"
            ssh $name 'timeout 120 sh -c "until grep -q Auth/Authenticate /var/lib/kvnode/audit-refused.log; do sleep 0.1; done"'
        }
    }

    It 'accepts the client certificates of its cluster key' {
        $issued = New-KvClientCertificate corp (Get-Machine a) root -Path "$TestDrive/user.crt"
        & "$repository/artifacts/kvnode/kvctl" --endpoints https://b:2379 --cacert "$pki/root.crt" --cert $issued.CertificateFile --key $issued.KeyFile get greeting --print-value-only |
            Should -Be hello
    }

    It 'renews them under writes, without a restart' {
        $starts, $state = (Get-Start a b c), [hashtable]::Synchronized(@{ Count = 0 })
        $writer = Start-ThreadJob -ArgumentList (Get-Module Kv).Path, $root, $state {
            param($module, $root, $state)
            $ErrorActionPreference = 'Stop'
            Import-Module $module
            $null = Connect-KvCluster corp -Credential $root
            while (-not $state.Ends) { Set-KvKey "load/$($state['Count'])" x; $state['Count']++; Start-Sleep -Milliseconds 50 }
        }
        try {
            while ($state['Count'] -eq 0 -and $writer.State -in 'NotStarted', 'Running') { Start-Sleep -Milliseconds 50 }
            $before, $files = $state['Count'], (New-Server all2 a, b, c)
            $cluster = Update-KvCluster corp $machines -CertificateFile $files -CertificatePassword $password -WarningAction Stop
            $state['Count'] | Should -BeGreaterThan $before
        }
        finally { $state.Ends = $true }
        $writer | Wait-Job | Receive-Job -ErrorAction Stop
        $writer | Remove-Job
        Get-KvKey load/ -Prefix | Should -HaveCount $state['Count']
        $cluster.Changed | Should -Be a, b, c
        Get-Presented a b c | Should -Be all2, all2, all2
        (Update-KvCluster corp $machines -CertificateFile $files -CertificatePassword $password).Changed | Should -BeNullOrEmpty
        Get-Start a b c | Should -Be $starts
    }

    It 'rolls back a certificate with which the member fails its handshakes' {
        # Only the running member shows that these suites exclude an RSA key.
        $suites = @{ 'tls-max-version' = 'TLS1.2'; 'cipher-suites' = 'TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256' }
        $rsa = @{ CertificateFile = New-Server rsa c -Key rsa:2048; CertificatePassword = $password; NoSnapshot = $true }
        Get-Failure KvNodeNotReady { Update-KvCluster corp (Get-Machine c) @rsa -Setting $suites -TimeoutSec 60 } |
            Should -BeLike 'c: *It was rolled back, and it is ready again*'
        Get-Presented c | Should -Be all2

        $null = Update-KvCluster corp (Get-Machine c) -Setting $suites -NoSnapshot
        Get-Failure KvCertificateInvalid { Update-KvCluster corp (Get-Machine c) @rsa } | Should -BeLike 'c: *rolled back to its previous certificate*'
        Get-Presented c | Should -Be all2
        Assert-Cluster a b c
    }

    It 'is restored, and rotates its cluster key' {
        Save-KvSnapshot "$TestDrive/kv.db"
        Set-KvKey greeting later
        $null = Restore-KvCluster corp $machines -SnapshotPath "$TestDrive/kv.db" -Confirm:$false
        $null = Update-KvClusterKey corp $machines -Confirm:$false | Connect-KvCluster -Credential $root
        Assert-Cluster a b c
        Get-Presented a b c | Should -Be all2, all2, all2
    }

    It 'renews a certificate that has expired' {
        $key = [Security.Cryptography.ECDsa]::Create()
        $request = [Security.Cryptography.X509Certificates.CertificateRequest]::new('CN=old', $key, 'SHA256')
        $names = [Security.Cryptography.X509Certificates.SubjectAlternativeNameBuilder]::new()
        $names.AddDnsName('a')
        $request.CertificateExtensions.Add($names.Build($false))
        $expired = $request.CreateSelfSigned([datetime]::Now.AddDays(-9), [datetime]::Now.AddDays(-1))
        [IO.File]::WriteAllBytes("$env:MACHINES/a/etc/kvnode/client-port.pfx", $expired.Export('Pfx'))
        $null = Update-KvCluster corp $machines -WarningVariable warnings -WarningAction SilentlyContinue
        "$warnings" | Should -BeLike 'a: the certificate expired on *'
        (Update-KvCluster corp $machines -CertificateFile @{ a = New-Server a3 a } -CertificatePassword $password).Changed | Should -Be a
        Get-Presented a | Should -Be a3
    }

    It 'takes a certificate from the store of the service, and its successor without a restart' {
        $null = New-Server b4 b
        $store = "$env:MACHINES/b/var/lib/kvnode/.dotnet/corefx/cryptography/x509stores"
        $null = New-Item -ItemType Directory "$store/my", "$store/ca"
        openssl pkcs12 -export -in "$pki/b4.crt" -inkey "$pki/b4.key" -passout pass: -out "$store/my/b4.pfx"
        'issuing', 'root' | ForEach-Object { openssl pkcs12 -export -nokeys -in "$pki/$_.crt" -passout pass: -out "$store/ca/$_.pfx" }
        ssh b chown -R kvnode /var/lib/kvnode/.dotnet
        $null = Update-KvCluster corp (Get-Machine b) -Setting @{ 'cert-store' = 'CurrentUser/My' } -NoSnapshot
        Get-Presented b | Should -Be b4
        "$env:MACHINES/b/etc/kvnode/client-port.pfx" | Should -Not -Exist

        $start, $null = (Get-Start b), (New-Server b5 b)
        openssl pkcs12 -export -in "$pki/b5.crt" -inkey "$pki/b5.key" -passout pass: -out "$store/my/b5.pfx"
        ssh b chown -R kvnode /var/lib/kvnode/.dotnet
        for ($left = 600; $left -and (Get-Presented b) -ne 'b5'; $left--) { Start-Sleep -Milliseconds 200 }
        Get-Presented b | Should -Be b5
        Get-Start b | Should -Be $start
    }

    It 'returns to the cluster key' {
        $cluster = Update-KvCluster corp $machines -UseClusterKey -NoSnapshot -WarningVariable warnings -WarningAction SilentlyContinue
        "$warnings" | Should -BeLike "*trust only your company's authority*"
        (Get-Content $cluster.CACertificateFile) -match 'BEGIN' | Should -HaveCount 1
        "$env:MACHINES/[abc]/etc/kvnode/client-port.pfx" | Should -Not -Exist
        $null = $cluster | Connect-KvCluster -Credential $root
        Assert-Cluster a b c
    }

    It 'applies a certificate from an edit of kvnode.yaml, unless it is invalid' {
        Get-Content "$pki/a3.crt", "$pki/issuing.crt", "$pki/root.crt", "$pki/a3.key" | ssh a 'cat >/etc/a.pem'
        Get-Content "$pki/wrong.crt", "$pki/wrong.key" | ssh a 'cat >/etc/wrong.pem'
        'cert-file: /etc/wrong.pem', 'key-file: /etc/wrong.pem' | ssh a 'cat >>/etc/kvnode/kvnode.yaml'
        $start = Get-Start a
        Get-Failure KvCertificateInvalid { Update-KvCluster corp $machines -NoSnapshot } | Should -BeLike 'a: *not valid for a*'
        Get-Failure KvMachineUnfit { Restore-KvCluster corp $machines -SnapshotPath "$TestDrive/kv.db" -Confirm:$false } |
            Should -BeLike 'a: *Apply that edit*Nothing was changed.'
        Get-Start a | Should -Be $start
        ssh a sed -i s/wrong.pem/a.pem/ /etc/kvnode/kvnode.yaml
        $null = Update-KvCluster corp $machines -NoSnapshot -WarningVariable warnings -WarningAction SilentlyContinue
        "$warnings" | Should -BeLike "*earlier profile*'CN=root'*"
        Get-Presented a | Should -Be a3
        Assert-Cluster a b c
    }

    It 'leaves only the audit log when it is uninstalled' {
        $null = Update-KvCluster corp (Get-Machine c) -CertificateFile "$pki/all2.pfx", "$pki/root.crt" -CertificatePassword $password -NoSnapshot
        Uninstall-KvCluster corp $machines -RemoveData -Confirm:$false -InformationVariable told
        Assert-Empty
        $told -like "*audit log is kept*rm -rf *'/var/lib/kvnode/audit.log'*" | Should -HaveCount 3
    }
}

Describe 'A cluster with a short name, and a session with sudo' {
    It 'gets a certificate for its full name, and its earlier profile keeps working' {
        $common = @{ Session = New-PSSession -HostName admin@d; SudoPassword = ConvertTo-SecureString secret -AsPlainText }
        $cluster = Install-KvCluster short-name @common -Credential $root -Setting @{ 'cluster-key-hosts' = 'd', 'd.corp.example' }
        Copy-Item $cluster.CACertificateFile "$TestDrive/earlier.crt"
        'advertise-client-urls: https://d.corp.example:2379' | ssh d 'cat >>/etc/kvnode/kvnode.yaml'
        $cluster = Update-KvCluster short-name @common -CertificateFile (New-Server full d.corp.example) -CertificatePassword $password -NoSnapshot
        $cluster.Endpoint | Should -Be https://d.corp.example:2379
        Get-Presented d.corp.example | Should -Be full
        $null = Connect-KvCluster https://d:2379 -CACertificateFile "$TestDrive/earlier.crt" -Credential $root
        Set-KvKey greeting hello
        (Get-KvKey greeting).Value | Should -Be hello
    }
}
