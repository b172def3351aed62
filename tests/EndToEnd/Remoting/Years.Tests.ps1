# Operates a cluster of Kv 0.8.0 with cmdlets only, while a client writes and holds a lock. Each spec continues where the previous one ended.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $ConfirmPreference = 'None'
    $previous, $version = "$repository/artifacts/previous/0.8.0", "$((Get-Module Kv).Version)"
    $root | Export-Clixml "$TestDrive/root.xml"
    $load = [hashtable]::Synchronized(@{ Written = [Collections.Concurrent.ConcurrentQueue[int]]::new() })
    $sudo = @{ SudoPassword = ConvertTo-SecureString secret -AsPlainText }

    function Invoke-NewShell([string] $Command, [string] $Module = "$repository/artifacts/Kv") {
        Invoke-Shell "`$ErrorActionPreference = 'Stop'; Import-Module '$Module'; `$root = Import-Clixml '$TestDrive/root.xml'; $Command"
    }

    function Wait-Write {
        $count = $load.Written.Count
        Wait-Spec { $load.Written.Count -gt $count + 1 }
    }

    function Wait-Member { Wait-Spec { try { @(Get-KvMember | Where-Object Status -EQ Online).Count -eq 3 } catch { $false } } }

    # Kills the shell at each of these steps in turn, and runs the command again.
    function Invoke-Killed([string] $Command, [string[]] $Steps) {
        $PSNativeCommandUseErrorActionPreference = $false
        foreach ($step in $Steps) {
            Invoke-NewShell "New-PSSession -HostName a, b, c | $Command -Confirm:`$false -Verbose 6>`$null 4>&1 |
                Where-Object Message -Like '$step*' | ForEach-Object { [Diagnostics.Process]::GetCurrentProcess().Kill() }"
            $LASTEXITCODE | Should -Be 137 -Because "the shell is killed at '$step'"
            Wait-Write
            Wait-Spec { -not ('a', 'b', 'c' | Where-Object { [IO.Directory]::Exists("$env:MACHINES/$_/local/lib/kvnode.update/programs") }) }
            Wait-Member
        }
    }

    function Stop-Machine([string] $Name) {
        Save-Journal $Name
        Get-Machine $Name | Remove-PSSession
        sh -c 'echo 1 >"$0"' "$env:MACHINES_CGROUP/$Name/cgroup.kill"
        Wait-Spec { (Get-Content "$env:MACHINES_CGROUP/$Name/cgroup.events") -contains 'populated 0' }
    }

    $signer = [Security.Cryptography.RSA]::Create(2048)
    function ConvertTo-Base64Url($Data) { [Convert]::ToBase64String($Data -is [string] ? [Text.Encoding]::UTF8.GetBytes($Data) : $Data).TrimEnd('=').Replace('+', '-').Replace('/', '_') }
    function Set-Rule([string] $Claim) { Set-Content "$TestDrive/rules.yaml" "issuers: [{url: 'https://ci.example', audience: kv, keys-file: keys.json, users: {job: {$Claim}}}]" }
    function Connect-Job([string] $Machine, [string] $Subject) {
        $signed = (@{ alg = 'RS256' }, @{ iss = 'https://ci.example'; aud = 'kv'; sub = $Subject; exp = 1L -shl 32 } | ForEach-Object { ConvertTo-Base64Url (ConvertTo-Json $_) }) -join '.'
        $env:JOB_TOKEN = "$signed.$(ConvertTo-Base64Url $signer.SignData([Text.Encoding]::ASCII.GetBytes($signed), [Security.Cryptography.HashAlgorithmName]::SHA256, [Security.Cryptography.RSASignaturePadding]::Pkcs1))"
        (Connect-KvCluster "https://${Machine}:2379" -CACertificateFile "$env:KV_CLUSTER_HOME/_installed/years/ca.crt" -User job -Identity env:JOB_TOKEN -NoDefault).UserName
    }

    function Assert-Written {
        $written = $load.Written.ToArray()
        $written.Count | Should -BeGreaterThan 10
        [Linq.Enumerable]::Except($written, [int[]] (Get-KvKey load/ -Prefix).Value) | Should -BeNullOrEmpty
    }

    New-Machine a b c d
}

AfterAll {
    $load.IsStopped = $true
    Get-PSSession | Remove-PSSession
    Save-Journal a b c d
}

Describe 'A cluster that runs for years' {
    It 'is installed by Kv 0.8.0, and found by name in a new shell' {
        'a', 'b', 'c' | ForEach-Object { cp -rT "$previous/kvnode" "$env:MACHINES/$_/local/bin/kvnode.d" }
        Invoke-NewShell '$null = New-PSSession -HostName a, b, c | Install-KvCluster years -Credential $root' "$previous/Kv"
        Invoke-NewShell '(Connect-KvCluster years -Credential $root -WaitSec 120 | Get-KvMember).KvVersion' | Should -Be 0.8.0, 0.8.0, 0.8.0
        $null = New-PSSession -HostName a, b, c
        $connection = Connect-KvCluster years -Credential $root
        Set-KvKey greeting hello
        Set-KvKey large ('x' * 5000)
        $load.Lock = Lock-KvResource duty -TimeToLive 60
        $load.Job = [powershell]::Create().AddScript({
            param($module, $connection, $load)
            Import-Module $module
            for ($i = 0; -not $load.IsStopped; $i++) {
                try { Set-KvKey load/$i $i -Connection $connection -TimeoutSec 10 -ErrorAction Stop; $load.Written.Enqueue($i) } catch { $load.Failure = $_ }
                Start-Sleep -Milliseconds 100
            }
        }).AddArgument("$repository/artifacts/Kv").AddArgument($connection).AddArgument($load).BeginInvoke()
        Wait-Write
    }

    It 'shows the plan of an upgrade, and returns to the old release if a member does not recover' {
        # Only a start shows that the service may not use this port.
        $lines = [Collections.Generic.List[string]]::new()
        Get-Failure KvNodeExited { Update-KvCluster years (Get-Machine b) -Setting @{ 'listen-metrics-urls' = 'http://0.0.0.0:22' } 6>&1 | ForEach-Object { $lines.Add($_) } } |
            Should -BeLike 'b: the node has exited. It was rolled back, and it is ready again.*cannot listen on *: Permission denied*Updated: none*'
        $lines | Should -HaveCount 2
        $lines[0] | Should -Be "b: Kv 0.8.0 -> $version; listen-metrics-urls (default) -> http://0.0.0.0:22"
        $lines[1] | Should -BeLike 'b: the snapshot from before the update is /var/lib/kvnode/data/update-snapshots/*.db.'
        (Get-KvMember b).KvVersion | Should -Be 0.8.0
    }

    It 'is upgraded, although the update is killed at each step' {
        Invoke-Killed "Update-KvCluster years" 'Copying', 'Checking the settings', 'Saving', 'Updating', 'Restarting', 'Waiting'
        (Update-KvCluster years (Get-Machine a b c)).Changed | Should -HaveCount 1
        (Get-KvMember).KvVersion | Should -Be $version, $version, $version
    }

    It 'rolls a bad setting back, even if the update is killed' {
        $starts = Get-Start a b c
        Invoke-Killed "Update-KvCluster years -NoSnapshot -Setting @{ 'listen-metrics-urls' = 'http://0.0.0.0:22' }" 'Restarting'
        Get-Start a b c | Where-Object { $_ -notin $starts } | Should -HaveCount 1
        Select-String metrics "$env:MACHINES/[abc]/etc/kvnode/kvnode.yaml" | Should -BeNullOrEmpty
    }

    It 'rolls a bad edit back' {
        Add-Content "$env:MACHINES/b/etc/kvnode/kvnode.yaml" 'listen-metrics-urls: http://0.0.0.0:22'
        Get-Failure KvNodeExited { Update-KvCluster years (Get-Machine b) -NoSnapshot } | Should -BeLike 'b: *ready again*rejected.yaml*'
        (Select-String metrics "$env:MACHINES/b/etc/kvnode/*.yaml").Filename | Should -Be rejected.yaml
    }

    It 'keeps its release if this computer has an older one, and restarts without a change' {
        $env:KVNODE = "$previous/kvnode/kvnode"
        try { (Update-KvCluster years (Get-Machine b) -Setting @{ 'log-format' = 'json' } -NoSnapshot).Changed | Should -Be b } finally { $env:KVNODE = $null }
        (Get-KvMember b).KvVersion | Should -Be $version
        $start = Get-Start c
        $null = Update-KvCluster years (Get-Machine c) -Restart -NoSnapshot
        Get-Start c | Should -Not -Be $start
    }

    It 'has a log in the order of time' {
        $log = Get-KvLog years (Get-Machine a b c) -Since (Get-Date).AddHours(-1)
        $log.Time.Ticks | Should -Be ($log.Time.Ticks | Sort-Object)
        ($log | Where-Object Level -EQ info | Where-Object Message -Like 'ready to serve*').ComputerName | Sort-Object -Unique | Should -Be a, b, c
        ($log | Where-Object EventId -EQ 103).ComputerName | Should -Be b
    }

    It 'turns on an encrypted backup, but only in a shared folder' {
        Get-Failure KvMachineUnfit { Enable-KvBackup years (Get-Machine a b c) /var/backups/kv } | Should -BeLike 'b, c: *Mount the same share*'
        $backup = Enable-KvBackup years (Get-Machine a b c) '/mnt/share/my kv' -Setting @{ 'join-settle-time' = '1s' }
        $backup.Destination, [bool] $backup.LatestRestorePoint | Should -Be '/mnt/share/my kv', $true
        "$env:MACHINES/share/my kv/cluster.json" | Should -FileContentMatch ^kvcrypt
        & "$repository/artifacts/kvnode/kvnode" backup keys "$env:MACHINES/share/my kv" --prefix greeting --backup-key-file "$env:KV_CLUSTER_HOME/_installed/years/backup.key" |
            Should -Match aGVsbG8=
    }

    It 'gets identity rules, and changes them without a restart' {
        New-KvUser job -NoPassword
        @{ keys = , @{ kty = 'RSA'; e = 'AQAB'; n = ConvertTo-Base64Url $signer.ExportParameters($false).Modulus } } | ConvertTo-Json | Set-Content "$TestDrive/keys.json"
        Set-Rule 'sub: first'
        $null = Update-KvCluster years (Get-Machine a b c) -IdentityFile "$TestDrive/rules.yaml", "$TestDrive/keys.json" -NoSnapshot -WarningAction Stop
        $starts = Get-Start a b c
        Set-Rule 'aud: kv'
        Get-Failure KvMachineUnfit { Update-KvCluster years (Get-Machine a b c) -IdentityFile "$TestDrive/rules.yaml" } | Should -BeLike 'a: *admit every token*'
        Connect-Job a first | Should -Be job
        Set-Rule 'sub: second'
        (Update-KvCluster years (Get-Machine a b c) -IdentityFile "$TestDrive/rules.yaml").Changed | Should -Be a, b, c
        'a', 'b', 'c' | ForEach-Object { Connect-Job $_ second } | Should -Be job, job, job
        { Connect-Job a first } | Should -Throw -ErrorId 'KvAuthFailed,*'
        Get-Start a b c | Should -Be $starts
    }

    It 'gets a keytab that only its service can read, and refuses rules whose keytab is missing' {
        Add-Content "$TestDrive/rules.yaml" 'kerberos: {keytab: kv.keytab, users: {job: {principal: job@CORP}}}'
        Get-Failure KvMachineUnfit { Update-KvCluster years (Get-Machine a b c) -IdentityFile "$TestDrive/rules.yaml" } | Should -BeLike 'a: *cannot read kv.keytab*-IdentityFile*'
        # The entries HTTP/a@CORP and HTTP/b@CORP, with AES keys of zeros.
        $entries = '61', '62' | ForEach-Object { "0000002E 0002 0004434F5250 000448545450 0001$_ 00000001 00000000 01 0011 0010 $('00' * 16)" }
        [IO.File]::WriteAllBytes("$TestDrive/kv.keytab", [Convert]::FromHexString("0502 $entries" -replace ' '))
        $null = Update-KvCluster years (Get-Machine a b c) -IdentityFile "$TestDrive/rules.yaml", "$TestDrive/kv.keytab" -WarningVariable warned 3>$null
        "$warned" | Should -BeLike 'c: *but not for HTTP/c*'
        (Get-FileHash "$TestDrive/kv.keytab", "$env:MACHINES/[abc]/etc/kvnode/identity/kv.keytab").Hash | Select-Object -Unique | Should -HaveCount 1
        (Get-Item "$env:MACHINES/[abc]/etc/kvnode/identity/kv.keytab").UnixMode | Should -Be (, '-rw-r-----' * 3)
        (Invoke-WebRequest https://b:2379/kv/kerberos -Method Post -SkipCertificateCheck -SkipHttpErrorCheck).Headers['WWW-Authenticate'] | Should -Be Negotiate
    }

    It 'rotates its key, although the rotation is killed at each step' {
        $old = New-KvClientCertificate years (Get-Machine a) root -Path "$TestDrive/old.crt"
        (Get-KvKey greeting -Connection ($old | Connect-KvCluster years -NoDefault)).Value | Should -Be hello
        Get-Failure KvMachineUnfit { Update-KvClusterKey years (Get-Machine a b) } | Should -BeLike 'c: *locked out*'
        Invoke-Killed 'Update-KvClusterKey years' ('add', 'swap', 'drop' | ForEach-Object { "Step ${_}: *to b", "Step ${_}: *to c", "Step ${_}: waiting" })
        $cluster = Update-KvClusterKey years (Get-Machine a b c)
        (Get-FileHash $cluster.CACertificateFile, "$env:MACHINES/[abc]/etc/kvnode/ca.crt").Hash | Select-Object -Unique | Should -HaveCount 1
        openssl x509 -in $cluster.CACertificateFile -noout -subject | Should -BeLike '*Kv client CA 2-*'
        { Get-KvKey greeting -Connection ($old | Connect-KvCluster years -NoDefault) } | Should -Throw
    }

    It 'replaces a dead machine with one that has sudo, a data disk, and no runtime' {
        Stop-Machine c
        Get-Failure KvNodeNotReady { Remove-KvMachine years (Get-Machine a b) b } | Should -BeLike 'c: *would cost the quorum*'
        (Remove-KvMachine years (Get-Machine a b) c).Endpoint | Should -Be https://a:2379, https://b:2379
        (Select-String ^join: "$env:MACHINES/[ab]/etc/kvnode/kvnode.yaml").Line | Should -Be 'join: a,b', 'join: a,b'
        ssh d 'mkdir /data && mount -t tmpfs -o size=2g none /data && mount -t tmpfs none /opt/dotnet/shared/Microsoft.AspNetCore.App'
        Copy-Program d
        $null = New-PSSession -HostName admin@d
        Get-Failure KvMachineUnfit { Install-KvCluster years (Get-Machine d) -Credential $root } | Should -BeLike 'd: *-SudoPassword*'
        (Install-KvCluster years (Get-Machine a b d) -Credential $root -DataDirectory /data @sudo).Changed | Should -Be d
        (Update-KvCluster years (Get-Machine d) -Restart -NoSnapshot @sudo).Changed | Should -Be d
        ssh d test -d /data/member -a -s /etc/kvnode/backup.key
        Connect-Job d second | Should -Be job
        Assert-Cluster a b d
    }

    It 'has lost neither a write nor the lock' {
        Wait-Write
        $load.IsStopped = $true
        Wait-Spec { $load.Job.IsCompleted }
        Write-Host "Acknowledged writes: $($load.Written.Count)"
        Assert-Written
        $load.Lock.IsHeld, (Test-KvKey -LiteralKey $load.Lock.LockKey) | Should -Be $true, $true
        $load.Lock | Unlock-KvResource
    }

    It 'recovers from the most recent survivor of a lost majority' {
        New-Machine c
        Copy-Program c
        $null = New-PSSession -HostName c
        $null = Install-KvCluster years (Get-Machine a b c) -Credential $root
        ssh a systemctl stop kvnode
        Set-KvKey recent 1
        $load.Time = (Get-Date).AddSeconds(1)
        Wait-Spec { (Get-KvBackup).LatestRestorePoint -gt $load.Time }
        'b', 'c' | ForEach-Object { Stop-Machine $_ }
        New-Machine b c
        Copy-Program b
        $null = New-PSSession -HostName b
        Get-Failure KvMachineUnfit { Repair-KvCluster years (Get-Machine a b) } | Should -BeLike 'd: *still running*'
        ssh d 'fallocate -l $(($(df --output=avail -m /data | tail -1) - 200))M /data/filler'
        { Repair-KvCluster years (Get-Machine a b d) @sudo } | Should -Throw 'd: *does not fit in /data*'
        ssh d rm /data/filler
        $null = Repair-KvCluster years (Get-Machine a b d) @sudo | Connect-KvCluster -Credential $root
        Assert-Cluster a b d
        Assert-Written
        Test-KvKey recent | Should -BeTrue
        ssh a 'test -d /var/lib/kvnode/data/old-*/member'
        ssh d 'test -d /data/old-*/member && ! grep force /etc/kvnode/kvnode.yaml'
    }

    It 'is restored to a time, and keeps running if that is impossible' {
        Set-KvKey greeting later
        $null = Save-KvSnapshot "$TestDrive/later.db"
        $starts = Get-Start a b d
        Get-Failure KvRestoreFailed { Restore-KvCluster years (Get-Machine a b d) -At 2001-01-01 @sudo } | Should -BeLike 'a: *nearest exact point*'
        Get-Start a b d | Should -Be $starts
        $null = Restore-KvCluster years (Get-Machine a b d) -At $load.Time @sudo -InformationVariable told
        "$told" | Should -BeLike '*restored /mnt/share/my kv as of *revision*'
        $null = Connect-KvCluster years -Credential $root
        Assert-Cluster a b d
        Assert-Written
        (Get-KvBackup).Destination | Should -BeLike '/mnt/share/my kv-*'
        Get-Item "$env:MACHINES/a/var/lib/kvnode/data/old-*/member" | Should -HaveCount 2
    }

    It 'removes running machines, also the leader' {
        Move-KvLeader a
        $null = Remove-KvMachine years (Get-Machine a b d) a @sudo -InformationVariable told
        $null = Remove-KvMachine years (Get-Machine b d) b @sudo | Connect-KvCluster -Credential $root
        Assert-Cluster d
        "$env:MACHINES/[ab]/etc/kvnode/kv.key" | Should -Not -Exist
        Get-Item "$env:MACHINES/a/var/lib/kvnode/data/old-*/member" | Should -HaveCount 3
        ssh a ("$($told -like '*data or secrets remain*')" -split "`n")[1]
        "$env:MACHINES/a/var/lib/kvnode/data/old-*" | Should -Not -Exist
    }

    It 'is restored from a snapshot on this computer' {
        $null = Restore-KvCluster years (Get-Machine d) -SnapshotPath "$TestDrive/later.db" @sudo | Connect-KvCluster -Credential $root
        (Get-KvKey greeting).Value, (Get-KvKey large).Value.Length | Should -Be later, 5000
        (Get-KvBackup -List).Destination | Should -Contain '/mnt/share/my kv'
        $null = Restore-KvCluster years (Get-Machine d) -At $load.Time @sudo -InformationVariable told | Connect-KvCluster -Credential $root
        "$told" | Should -BeLike '*restored /mnt/share/my kv as of *'
    }

    It 'is restored to a new machine after the loss of all' {
        ssh d systemctl stop kvnode
        Copy-Program c
        $machine = New-PSSession -HostName c
        $null = Restore-KvCluster years $machine -From '/mnt/share/my kv' -At $load.Time | Connect-KvCluster -Credential $root
        Assert-Cluster c
        Get-Failure KvRestoreFailed { Restore-KvCluster years $machine -At 2001-01-01 } | Should -BeLike '*periods can be restored: /mnt/share/my kv has *With -From*my kv-* has *'
    }

    It 'continues a backup that was turned off' {
        $destination = (Get-KvBackup).Destination
        $null = Update-KvCluster years (Get-Machine c) -Setting @{ 'backup-to' = $null; 'backup-key-file' = $null } -NoSnapshot
        (Enable-KvBackup years (Get-Machine c) $destination).LatestRestorePoint | Should -Not -BeNullOrEmpty
    }
}
