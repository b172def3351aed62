# Tests clusters whose members find each other with a discovery token.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $connection = Connect-SpecCluster
    $registry = $connection.Endpoint[0]
}

Describe 'A discovery token' -Tag Faults {
    AfterEach { Remove-SpecCluster found }

    It 'connects new nodes to a cluster, and lists them: <_>' -ForEach @(
        { $token | New-KvCluster found -Count 2 -WarningAction SilentlyContinue }
        { New-KvCluster found -Count 2 -Discovery $token.Url -WarningAction SilentlyContinue }
    ) {
        $token = New-KvDiscoveryToken 2 -Registry $registry
        $token.Url | Should -BeLikeExactly "$registry*/$($token.Token)"
        $token.Size | Should -Be 2
        $before = Get-KvDiscovery $token.Url -Name found-n1, found-n2
        $before.Size, $before.Registered, $before.Missing, $before.IsComplete | Should -Be 2, 0, 2, $false
        $before.MissingName | Should -BeExactly found-n1, found-n2

        $nodes = & $_
        $nodes | Start-KvNode
        ($nodes | Wait-KvCluster).Online | Should -Be 2
        $after = $token | Get-KvDiscovery -Name found-n1, other
        $after.Member.Name | Sort-Object | Should -BeExactly found-n1, found-n2
        $after.Missing, $after.IsComplete | Should -Be 0, $true
        $after.MissingName | Should -BeExactly other
        $after.Member | ForEach-Object { "$($_.PeerUrl)" } | Should -MatchExactly '^http://127\.0\.0\.1:\d+$'
        (Connect-KvCluster -NoDefault | Get-KvMember).Name | Sort-Object | Should -BeExactly found-n1, found-n2
    }

    It 'is created in the connected cluster by default' {
        (New-KvDiscoveryToken).Url | Should -BeLikeExactly "$registry/*"
    }

    It 'is not created with -WhatIf' {
        New-KvDiscoveryToken -Registry $registry -WhatIf | Should -BeNullOrEmpty
    }

    It 'needs a valid registry that responds' {
        { Get-KvDiscovery nowhere } | Should-FailOnce KvEndpointInvalid
        { New-KvDiscoveryToken -Registry $registry/x } | Should-FailOnce KvEndpointInvalid
        { New-KvDiscoveryToken -Registry "127.0.0.1:$(New-ClosedPort)" } |
            Should-FailOnce KvEndpointUnavailable
    }

    It 'causes an error if it does not exist' {
        { Get-KvDiscovery "$($connection.Endpoint[0])/nothing" } | Should -Throw -ErrorId 'KvDiscoveryTokenNotFound*'
        { Get-KvDiscovery $registry/v2/keys/_etcd/registry/none } | Should-FailOnce KvDiscoveryTokenNotFound
    }
}

Describe 'New-KvClusterConfig' -Tag Faults {
    It 'writes the same files as new-cluster-config.sh' -Tag Unix, Linux {
        $url = (New-KvDiscoveryToken 3 -Registry $registry).Url
        $machines = 'core-01', 'core-02', 'core-03'
        $files = $machines | New-KvClusterConfig -Discovery $url -Path $TestDrive/module
        $null = & "$PSScriptRoot/../../../scripts/new-cluster-config.sh" -o $TestDrive/script -d $url @machines
        $LASTEXITCODE | Should -Be 0

        $files.Name | Sort-Object |
            Should -BeExactly core-01.user-data, core-02.user-data, core-03.user-data, kvnode.service
        foreach ($file in $files) {
            Get-Content $file -Raw | Should -BeExactly (Get-Content "$TestDrive/script/$($file.Name)" -Raw)
        }
        foreach ($line in 'User=kvnode', 'DynamicUser=yes', 'WatchdogSec=30s') {
            "$TestDrive/module/kvnode.service" | Should -FileContentMatchExactly "^$line$"
        }
        Get-Content $TestDrive/module/core-01.user-data -Raw | Should -BeLikeExactly "*discovery: $url`n*"
    }

    It 'creates a token for its machines' {
        $null = New-KvClusterConfig a, b -Registry $connection.Endpoint[1] -Path $TestDrive/token
        $url = (Get-Content $TestDrive/token/a.user-data) -match 'discovery:' -replace '.*discovery: '
        (Get-KvDiscovery $url).Size | Should -Be 2
    }

    It 'writes nothing with -WhatIf' {
        New-KvClusterConfig a -Discovery x -Path $TestDrive/never -WhatIf | Should -BeNullOrEmpty
        "$TestDrive/never" | Should -Not -Exist
    }
}
