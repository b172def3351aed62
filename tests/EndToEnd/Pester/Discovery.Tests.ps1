# Tests clusters whose members find each other with a discovery token.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $connection = Connect-SpecCluster
}

Describe 'A discovery token' -Tag Extended {
    AfterAll { Save-NodeLog found; Remove-KvCluster found -Force -Confirm:$false }

    It 'connects new nodes to a cluster' {
        $token = New-KvDiscoveryToken 2 -Registry $connection.Endpoint[0]
        $nodes = New-KvCluster found -Count 2 -Discovery $token.Url -WarningAction SilentlyContinue
        $nodes | Start-KvNode
        ($nodes | Wait-KvCluster).Online | Should -Be 2
        (Get-KvDiscovery $token.Url).Member.Count | Should -Be 2
    }

    It 'causes an error if it does not exist' {
        { Get-KvDiscovery "$($connection.Endpoint[0])/nothing" } | Should -Throw -ErrorId 'KvDiscoveryTokenNotFound*'
    }
}
