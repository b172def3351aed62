# Tests connections: several at the same time, the default connection, and errors.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $connection = Connect-SpecCluster
}

Describe 'A connection' {
    It 'knows its endpoints and its cluster' {
        $connection.Endpoint.Count | Should -Be 3
        $connection.HexClusterId | Should -Match '^[0-9a-f]+$'
        $connection.IsOpen | Should -BeTrue
    }

    It 'becomes the default, and others can be used at the same time' {
        $other = Connect-KvCluster $connection.Endpoint[1] -NoDefault
        Set-KvKey beside 1 -Connection $other
        (Get-KvKey beside).Value | Should -Be '1'
        (Get-KvConnection).Count | Should -Be 2
        Disconnect-KvCluster $other
        (Get-KvConnection).Id | Should -Be $connection.Id
    }

    It 'cannot be used once it is closed' {
        $other = Connect-KvCluster $connection.Endpoint[0] -NoDefault
        Disconnect-KvCluster $other
        { Get-KvKey x -Connection $other } | Should -Throw -ErrorId 'KvNotConnected*'
    }

    It 'finds all members through one of them' {
        $other = Connect-KvCluster $connection.Endpoint[0] -DiscoverMember -NoDefault
        $other.Endpoint.Count | Should -Be 3
        Disconnect-KvCluster $other
    }

    It 'can be tested without causing an error' {
        Test-KvConnection | Should -BeTrue
    }

    It 'fails if nothing listens' {
        { Connect-KvCluster "127.0.0.1:$(New-ClosedPort)" } | Should -Throw -ErrorId 'KvEndpointUnavailable*'
    }

    It 'names the correct scheme of the server' {
        $plain = $connection.Endpoint[0]
        $failure = { Connect-KvCluster $plain.Replace('http:', 'https:') } | Should -Throw '*does not use TLS*' -ErrorId 'KvEndpointUnavailable*' -PassThru
        $failure.ErrorDetails.RecommendedAction | Should -Be "Connect to $plain."
    }

    It 'fails for an invalid endpoint' {
        { Connect-KvCluster $connection.Endpoint[0].Replace('http:', 'ftp:') } | Should -Throw -ErrorId 'KvEndpointInvalid*'
    }

    It 'moves to another endpoint when one fails' -Tag Extended {
        Get-KvNode spec-* | Where-Object ClientUrl -EQ $connection.CurrentEndpoint | Stop-KvNode -Force
        Wait-Spec { try { Set-KvKey moved 1 -WarningAction SilentlyContinue; $true } catch { $false } }
        (Get-KvKey moved -WarningAction SilentlyContinue).Value | Should -Be '1'
    }
}
