# Tests connections with a profile while clusters replace each other, as they do in a restore or repair.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    Get-KvConnection | Disconnect-KvCluster

    # Starts a cluster of one node, and returns a connection without a profile. The key "where" has its name.
    function Start-Cluster([string] $Name, [string[]] $Replaces) {
        $flags = @(if ($Replaces) { "--replaces-clusters=$($Replaces -join ',')" })
        $node = New-KvCluster $Name -Count 1 | Start-KvNode -ArgumentList $flags -PassThru
        $connection = $node | Connect-KvCluster -NoDefault
        Set-KvKey where $Name -Connection $connection
        $connection
    }

    # Writes a profile with the id of a connection's cluster, and returns its path.
    function New-Profile($Connection, [string[]] $Endpoint, [string] $Name = 'test') {
        $path = "$TestDrive/$Name.kvprofile"
        Set-Content $path "endpoints: $($Endpoint -join ', ')", "cluster-id: $($Connection.HexClusterId)"
        $path
    }

    function Get-Exported($Connection) {
        Get-Content ($Connection | Export-KvProfile "$TestDrive/exported" -Force)
    }
}

Describe 'A profile' -Tag Faults {
    BeforeAll {
        $first = Start-Cluster first
        $second = Start-Cluster second $first.HexClusterId
        $third = Start-Cluster third $first.HexClusterId, $second.HexClusterId
        $copy = Start-Cluster copy
        $urls = @{}
        $first, $second, $third, $copy | ForEach-Object { $urls[$_.ClusterName] = $_.Endpoint[0] }
    }

    BeforeEach { $balancer = [Harness.Relay]::new($urls.first) }

    AfterEach { $balancer.Dispose() }

    AfterAll {
        Get-KvConnection | Disconnect-KvCluster
        'first', 'second', 'third', 'copy' | ForEach-Object { Remove-SpecCluster $_ }
        Remove-Item "$env:KV_CLUSTER_HOME/_installed" -Recurse -ErrorAction Ignore
    }

    It 'leads to the successor of its cluster' {
        $connection = Connect-KvCluster (New-Profile $first $urls.third)
        $connection.ClusterId | Should -Be $third.ClusterId
        $status = Get-KvClusterStatus
        $status.HexClusterId | Should -Be $third.HexClusterId
        $status.ReplacedCluster | Should -Be $first.HexClusterId, $second.HexClusterId
        Get-Exported $connection |
            Should -Be "endpoints: $($urls.third)", "cluster-id: $($third.HexClusterId)"
    }

    It 'is refused by a copy, and by an older cluster' {
        foreach ($url in $urls.copy, $urls.first) {
            $message = "*cluster $($second.HexClusterId)*Export-KvProfile*"
            { Connect-KvCluster (New-Profile $second $url) } |
                Should -Throw $message -ErrorId 'KvClusterMismatch,*'
        }
    }

    It 'selects the newest cluster among <_>, and warns about the others' -ForEach @(
        'first second', 'second first', 'first second third', 'third second first', 'copy second'
    ) {
        $names = $_ -split ' '
        $newest = if ($names -contains 'third') { 'third' } else { 'second' }
        $connection = Connect-KvCluster (New-Profile $first $urls[$names]) -WarningVariable warned 3>$null
        (Get-KvKey where).Value | Should -Be $newest
        $connection.Endpoint | Should -Be $urls[$newest]
        $warned | Should -HaveCount ($names.Count - 1)
        $warned | ForEach-Object { "$_" | Should -BeLike '*belongs to cluster*does not use this member.' }
    }

    It 'keeps an open connection away from the old cluster once it has reached the successor' {
        $connection = Connect-KvCluster (New-Profile $first $balancer.Url)
        $balancer.Redirect($urls.second)
        Wait-SpecSuccess { Test-KvKey where } | Should -BeTrue
        (Get-KvConnection -Default).ClusterId | Should -Be $second.ClusterId

        $balancer.Redirect($urls.first)
        Wait-Spec { -not (Test-KvConnection) }
        { Set-KvKey lost 1 } | Should-FailOnce KvClusterMismatch
        Test-KvKey lost -Connection $first | Should -BeFalse
        $connection.ClusterId | Should -Be $second.ClusterId
    }

    It 'takes no revision for -AsOf from another cluster' {
        $null = Connect-KvCluster (New-Profile $first $balancer.Url)
        $balancer.Redirect($urls.copy)
        Wait-Spec { -not (Test-KvConnection) }
        { Get-KvKey where -AsOf (Get-Date).AddDays(-1) } | Should -Throw '*belongs to cluster*'
    }

    It 'is passed on by a piped cluster, connection or status' {
        $imported = Import-KvProfile (New-Profile $first $balancer.Url) piped
        $connection = $imported | Connect-KvCluster
        $status = Get-KvClusterStatus
        $balancer.Redirect($urls.copy)
        foreach ($item in $imported, $connection, $status) {
            { $item | Connect-KvCluster } | Should -Throw -ErrorId 'KvClusterMismatch,*'
        }
    }

    It 'can replace an imported profile that is older or newer' {
        foreach ($origin in $first, $second, $first) {
            $null = Import-KvProfile (New-Profile $origin $urls.second) kept -Force
            (Connect-KvCluster -Name kept).ClusterId | Should -Be $second.ClusterId
        }
    }

    It 'finds the successor behind a load balancer that also leads to the old cluster' {
        $balancer.Redirect($urls.first, $urls.first, $urls.second)
        $connection = Connect-KvCluster (New-Profile $first $balancer.Url)
        $connection.ClusterId | Should -Be $second.ClusterId

        # Connecting again closes the idle sockets of the earlier connection.
        $null = Connect-KvCluster "$TestDrive/test.kvprofile"
        $balancer.Rewind()
        Set-KvKey balanced 1 -Connection $connection

        Test-KvKey balanced -Connection $second | Should -BeTrue
        Test-KvKey balanced -Connection $first | Should -BeFalse
        Get-Exported $connection | Should -Contain "endpoints: $($balancer.Url)"
    }

    It 'redirects a stream that is the first call after the restore: <_>' -ForEach @(
        { $null = Watch-KvKey where -FromRevision 1 -First 1 -Connection $connection }
        { $null = Save-KvSnapshot "$TestDrive/stream.db" -Force -Connection $connection }
        { $null = Update-KvLease $lease.LeaseId -Connection $connection }
    ) {
        $lease = New-KvLease 600 -Connection $second
        $connection = Connect-KvCluster (New-Profile $first $balancer.Url)
        $balancer.Redirect($urls.second)
        $null = Connect-KvCluster "$TestDrive/test.kvprofile"
        $connection.ClusterId | Should -Be $first.ClusterId
        & $_
        $connection.ClusterId | Should -Be $second.ClusterId
    }

    It 'keeps drives, objects and names from before the restore working' {
        foreach ($cluster in $first, $second) {
            'app/a', 'app/b' | ForEach-Object { Set-KvKey $_ 1 -Connection $cluster }
        }

        $path = New-Profile $first $balancer.Url lasting
        $before = Connect-KvCluster $path -Drive lasting
        $item, $key = (Get-Item lasting:/app/a), (Get-KvKey app/b)
        $balancer.Redirect($urls.second)
        $null = Connect-KvCluster $path

        (Get-KvKey where -Connection lasting).Value | Should -Be second
        Copy-Item $item.PSPath lasting:/app/c
        (Get-Item lasting:/app/a).PSPath | Should -Be $item.PSPath
        $before | Disconnect-KvCluster
        $key | Remove-KvKey
        (Get-KvKey app/ -Prefix -Connection $second).Key | Should -Be app/a, app/c
    }

    It 'is not needed to continue with any cluster at the same address' {
        $connection = Connect-KvCluster $balancer.Url
        $balancer.Redirect($urls.copy)
        (Wait-SpecSuccess { Get-KvKey where }).Value | Should -Be copy
        $connection.ClusterId | Should -Be $copy.ClusterId
    }

    It 'reaches the successor although the old cluster refuses the password' {
        foreach ($connection in $first, $second) {
            $password = ConvertTo-SecureString "of $($connection.ClusterName)" -AsPlainText -Force
            New-KvUser root -Password $password -Connection $connection
            New-KvRole root -Connection $connection
            Grant-KvRole root root -Connection $connection
            Enable-KvAuthentication -Connection $connection -Confirm:$false
        }

        $root = [pscredential]::new('root', $password)
        $balancer.Redirect($urls.first, $urls.second)
        foreach ($endpoints in ($urls.first, $urls.second), ($urls.second, $urls.first), $balancer.Url) {
            $null = Connect-KvCluster (New-Profile $first $endpoints) -Credential $root 3>$null
            (Get-KvKey where).Value | Should -Be second
        }
    }
}

Describe 'A local cluster that is restored in place with other members' -Tag Faults {
    BeforeAll {
        $ConfirmPreference = 'None'
        $nodes = New-KvCluster moved -Count 2 3>$null | Start-KvNode -PassThru
        $plain = $nodes | Connect-KvCluster
        $oldId = $plain.HexClusterId
        $tunnel = [Harness.Relay]::new($nodes[0].ClientUrl)
        $path = New-Profile $plain (@($nodes.ClientUrl) + $tunnel.Url)
        $open = Connect-KvCluster $path -NoDefault
        Set-KvKey color blue
        $snapshot = Save-KvSnapshot "$TestDrive/moved.db"
        Set-KvKey color wrong

        Remove-KvNode moved-n2
        $nodes[0] | Stop-KvNode
        $nodes[0] | Restore-KvSnapshot $snapshot -Force -PassThru 6>$null | Start-KvNode
    }

    AfterAll {
        $tunnel.Dispose()
        Get-KvConnection | Disconnect-KvCluster
        Remove-SpecCluster moved
    }

    It 'is described by open connections after their next call' {
        foreach ($connection in $open, $plain) {
            (Get-KvKey color -Connection $connection 3>$null).Value | Should -Be blue
            $connection.HexClusterId | Should -Not -Be $oldId
        }

        $open.Endpoint | Should -Be $nodes[0].ClientUrl, $tunnel.Url
        $plain.Endpoint | Should -Be $nodes[0].ClientUrl
        ($open | Get-KvClusterStatus).ReplacedCluster | Should -Be $oldId
    }

    It 'is described by a new connection with the old profile' {
        (Connect-KvCluster $path -NoDefault 3>$null).Endpoint | Should -Be $nodes[0].ClientUrl, $tunnel.Url
    }

    It 'is exported with a member that was added later' {
        $added = Add-KvClusterNode moved | Start-KvNode -PassThru
        $null = Get-KvNode moved-* | Wait-KvCluster
        $expected = "endpoints: $($nodes[0].ClientUrl), $($tunnel.Url), $($added.ClientUrl)"
        Wait-Spec { (Get-Exported $open) -contains $expected }
        Get-Exported $open | Should -Be $expected, "cluster-id: $($plain.HexClusterId)"
    }
}
