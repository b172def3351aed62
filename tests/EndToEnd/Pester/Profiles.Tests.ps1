# Connects by name, by profile, and from the output of other cmdlets.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $plain = Connect-SpecCluster
    $named = New-KvCluster named -Count 1 -Tls:(-not $IsWindows) | Start-KvNode | Wait-KvCluster | Connect-KvCluster -NoDefault
    Set-KvKey where named -Connection $named
    $file = $named | Export-KvProfile "$TestDrive/shared"
}

AfterAll {
    Remove-KvCluster named -Force -Confirm:$false
    Remove-Item "$env:KV_CLUSTER_HOME/_installed" -Recurse
}

Describe 'A cluster' -Tag Extended {
    It 'is connected by the name of a local cluster or a profile, also in a new shell' {
        ($file | Import-KvProfile | Connect-KvCluster).ClusterId | Should -Be $named.ClusterId
        Invoke-Shell "Import-Module '$((Get-Module Kv).Path)'; 'named', 'Shared' | ForEach-Object { (Connect-KvCluster `$_ -WaitSec 120).HexClusterId }" |
            Should -Be $named.HexClusterId, $named.HexClusterId
        (TabExpansion2 'Connect-KvCluster sha').CompletionMatches.CompletionText | Should -Be shared
        { $file | Import-KvProfile } | Should -Throw -ErrorId 'KvClusterExists,*'
        { Connect-KvCluster -Name unknown } | Should -Throw '*Import-KvProfile*'
    }

    It 'is connected by a profile in <_>, also by kvctl' -ForEach utf8NoBOM, utf8BOM, unicode {
        $encoding = @{ utf8NoBOM = [Text.UTF8Encoding]::new($false); utf8BOM = [Text.Encoding]::UTF8; unicode = [Text.Encoding]::Unicode }[$_]
        [IO.File]::WriteAllText("$TestDrive/saved.kvprofile", ((Get-Content $file) -join "`r`n") + "`n", $encoding)
        (Connect-KvCluster "$TestDrive/saved.kvprofile").ClusterId | Should -Be $named.ClusterId
        'shared', "$TestDrive/saved.kvprofile" | ForEach-Object { kvctl --profile $_ get where --print-value-only } | Should -Be named, named
    }

    It 'is refused if it has another id than its profile' {
        (Get-Content $file) -replace $named.HexClusterId, 'abc' | Set-Content "$TestDrive/other.kvprofile"
        { Connect-KvCluster "$TestDrive/other.kvprofile" } | Should -Throw -ErrorId 'KvClusterMismatch,*'
    }

    It 'is refused if its name is ambiguous' {
        $null = Import-KvProfile $file spec
        { Connect-KvCluster spec } | Should -Throw '*Several clusters*'
    }

    It 'is refused if two local ones have the same name and ports' {
        Invoke-Shell ("Import-Module '$((Get-Module Kv).Path)'; Set-Location '$TestDrive'; `$null = 'a', 'b' | ForEach-Object { New-KvCluster twin -Count 1 -Path `$_ }; " +
            "Copy-Item a/*.json b; try { Connect-KvCluster -Name twin } catch { `$_.Exception.Message }") | Out-String | Should -Match 'Several clusters .* at (\S+) and \1\.'
    }

    It 'is found if it is both local and imported, and completed next to a damaged profile' {
        $null = Import-KvProfile $file named
        $null = New-Item "$env:KV_CLUSTER_HOME/_installed/damaged/cluster.kvprofile" -Force
        (Connect-KvCluster named -NoDefault).ClusterId | Should -Be $named.ClusterId
        (TabExpansion2 'Connect-KvCluster sha').CompletionMatches.CompletionText | Should -Be shared
    }

    It 'is not replaced by a host if it has no authority' -Tag Unix {
        $null = $plain | Export-KvProfile "$TestDrive/plain" | Import-KvProfile -Name 127.0.0.87
        { Connect-KvCluster 127.0.0.87 -WaitSec 1 -Proxy $named.Endpoint[0] -WarningAction Stop } |
            Should -Throw "No endpoint responded*$($plain.Endpoint[0])*"
    }

    It 'is not replaced by a host if it has an authority' -Tag Unix {
        $null = Import-KvProfile $file 127.0.0.88
        { Connect-KvCluster 127.0.0.88 -WaitSec 1 -Proxy $named.Endpoint[0] -WarningAction Stop } |
            Should -Throw "No endpoint responded*$($named.Endpoint)*"
    }

    It 'is not replaced by a host if it has https:// but no authority' -Tag Unix {
        Set-Content "$TestDrive/public.kvprofile" "endpoints: $($named.Endpoint[0])"
        $null = Import-KvProfile "$TestDrive/public.kvprofile" 127.0.0.89
        { Connect-KvCluster 127.0.0.89 -WaitSec 1 -Proxy $named.Endpoint[0] -WarningAction Stop } |
            Should -Throw "No endpoint responded*$($named.Endpoint)*"
    }

    It 'uses TLS for all endpoints without a scheme if its profile has https://' -Tag Unix {
        $bare = ([uri] $plain.Endpoint[0]).Authority
        Set-Content "$TestDrive/mixed.kvprofile" "endpoints: https://127.0.0.1:$(New-ClosedPort), $bare"
        { Connect-KvCluster "$TestDrive/mixed.kvprofile" } | Should -Throw "No endpoint responded*https://$bare*"
    }

    It 'is awaited by the full name of one of its hosts' -Tag Unix {
        $null = Import-KvProfile $file 127.0.0.1
        # A port with TLS refuses all requests as a proxy, so none reaches the default port.
        { Connect-KvCluster 127.0.0.1 -WaitSec 1 -Proxy $named.Endpoint[0] -WarningAction Stop } | Should -Throw "No endpoint responded*$(([uri] $named.Endpoint[0]).Port)*"
    }

    It 'uses TLS with an authority, and never falls back to plain HTTP' -Tag Unix {
        (Connect-KvCluster ([uri] $named.Endpoint[0]).Authority -CACertificateFile $file).Endpoint | Should -Be $named.Endpoint
        { Connect-KvCluster ([uri] $plain.Endpoint[0]).Authority -CACertificateFile $file } | Should -Throw '*https://*does not use TLS*'
        (Connect-KvCluster $plain.Endpoint[0] -CACertificateFile $file).Endpoint | Should -Be $plain.Endpoint[0]
    }

    It 'checks the certificate if the variable for -SkipCertificateCheck is not set' -Tag Unix {
        { Connect-KvCluster $named.Endpoint[0] -SkipCertificateCheck:$env:KV_UNSET } | Should -Throw '*not trusted*'
        (Connect-KvCluster $named.Endpoint[0] -SkipCertificateCheck -SslProtocol $env:KV_UNSET).IsOpen | Should -BeTrue
    }

    It 'uses TLS for a host without a scheme with -<_>' -Tag Unix -ForEach UseDefaultCredentials, SkipCertificateCheck, SslProtocol, CertificateFile {
        $setting = @{ $_ = $true }
        if ($_ -eq 'SslProtocol') { $setting = @{ SslProtocol = 'Tls12' } }
        if ($_ -eq 'CertificateFile') {
            $null = New-KvCertificate "$TestDrive/client.crt" -Authority
            $setting = @{ CertificateFile = "$TestDrive/client.crt"; KeyFile = "$TestDrive/client.key" }
        }
        { Connect-KvCluster ([uri] $plain.Endpoint[0]).Authority @setting } | Should -Throw '*https://*does not use TLS*'
    }
}

Describe 'The output of a cmdlet' -Tag Extended {
    BeforeAll {
        $null = $plain | Connect-KvCluster
        Wait-SpecApplied
    }

    It 'leads to its cluster: <_>' -ForEach { $named }, { $named | Get-KvClusterStatus }, { $named | Wait-KvCluster }, { Get-KvNode named-* } {
        (& $_ | Connect-KvCluster -NoDefault | Get-KvMember).Name | Should -Be named-n1
    }

    It 'leads to the cluster of nodes that were already running' {
        'spec', 'named' | ForEach-Object { (Get-KvNode "$_-*" | Start-KvNode | Wait-KvCluster).HexClusterId } | Should -Be $plain.HexClusterId, $named.HexClusterId
    }

    It 'opens one connection, and yields to -Connection' {
        $status, $before = (Get-KvNode named-* | Wait-KvCluster), @(Get-KvConnection).Count
        1..3 | ForEach-Object { ($status | Get-KvKey wh -P).Value | Should -Be named }
        Get-KvConnection | Should -HaveCount ($before + 1)
        $status | Get-KvMember -Connection $plain | Should -HaveCount 3
    }

    It 'is not taken for a host: <_>' -ForEach { Get-KvHash }, { Get-KvAuthentication }, { New-KvLease 60 } {
        $item = @(& $_)[0]
        { $item | Connect-KvCluster } | Should -Throw '*has no endpoint*'
    }

    It 'selects the cluster for a list, if it is a connection' {
        New-KvRole only -Connection $named
        New-KvUser only -NoPassword -Connection $named
        $lease = New-KvLease 600 -Connection $named
        ($named | Get-KvRole).Name, ($named | Get-KvUser on*).Name, ($named | Get-KvLease).LeaseId | Should -Be only, only, $lease.LeaseId
        $named | Get-KvMetric etcd_server_has_leader | Should -HaveCount 1
        $named, $plain | Get-KvMember | Should -HaveCount 4
    }

    It 'stands for a connection: <_>' -ForEach { $named }, { $named | Wait-KvCluster }, { Get-KvNode named-* | Wait-KvCluster }, { Import-KvProfile $file -Force } {
        $item = & $_
        ($item | Get-KvMember).Name, ($item | Get-KvKey).Value, ($item | Get-KvKey where).Value | Should -Be named-n1, named, named
        ($item, $plain | Wait-KvCluster).MemberCount | Should -Be 1, 3
        (& $_ | Get-KvClusterStatus).HexClusterId | Should -Be $named.HexClusterId
        ($item | Export-KvKey "$TestDrive/keys.json" -Force).Count | Should -Be 1
        ($item | Save-KvSnapshot "$TestDrive/named.db" -Force | Get-KvSnapshot).Revision | Should -Be 2
    }

    It 'is not taken for a name by <_>' -ForEach Remove-KvKey, New-KvRole, Remove-KvCluster, Stop-KvNode, Import-KvKey {
        $command = $_
        foreach ($item in $plain, (Get-KvClusterStatus), (Get-KvAuthentication)) {
            { $item | & $command -ErrorAction Stop } | Should -Throw -ErrorId 'InputObjectNotBound,*'
        }
    }

    It 'is a name as an argument, if it is a cluster' {
        Set-KvKey shared plain
        (Get-KvKey (Import-KvProfile $file -Force)).Value | Should -Be plain
    }

    It 'does not change the default connection of a running command' {
        Set-KvKey where plain
        try { (1, 2 | ForEach-Object { 'where'; $null = $named | Connect-KvCluster } | Get-KvKey).Value | Should -Be plain, plain }
        finally { $null = $plain | Connect-KvCluster }
    }

    It 'fits 80 columns for members' {
        $named | Get-KvMember | Out-String -Width 80 | Should -BeLike "*$($named.Endpoint)*Online*"
    }
}
