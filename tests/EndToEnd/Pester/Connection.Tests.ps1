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
        $connection.Endpoint | Should -BeExactly (Get-KvNode spec-*).ClientUrl
        $connection.ClusterId | Should -BeGreaterThan 0
        $connection.ServerVersion | Should -Match '^\d+\.\d+\.\d+'
        Get-KvConnection -Default | Should -Be $connection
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

    It 'is not replaced by another one as the default once it is closed' {
        $closed = Connect-KvCluster $connection.Endpoint[0]
        $closed | Disconnect-KvCluster
        try {
            { Get-KvMember } | Should-FailOnce KvNotConnected
            { Get-KvMember -Connection $closed } | Should-FailOnce KvNotConnected
            Get-KvMember -Connection $connection | Should -HaveCount 3
            Get-KvConnection | Should -HaveCount 1
        }
        finally { $null = $connection | Connect-KvCluster }
    }

    It 'accepts endpoints with or without a scheme' {
        $urls = $connection.Endpoint
        (Connect-KvCluster $urls -NoDefault).Endpoint | Should -BeExactly $urls
        (Connect-KvCluster ([uri] $urls[0]).Authority -NoDefault).CurrentEndpoint | Should -BeExactly $urls[0]
    }

    It 'finds all members through one of them' {
        $other = Connect-KvCluster $connection.Endpoint[1] -DiscoverMember -NoDefault
        $other.Endpoint[0] | Should -BeExactly $connection.Endpoint[1]
        $other.Endpoint | Sort-Object | Should -BeExactly ($connection.Endpoint | Sort-Object)
        Disconnect-KvCluster $other
    }

    It 'completes <Line>' -ForEach @(
        @{ Line = 'Get-KvKey tab/'; Expected = "'tab/a b'", 'tab/c', "'tab/d``*'" }
        @{ Line = 'Get-KvKey -LiteralKey tab/'; Expected = "'tab/a b'", 'tab/c', "'tab/d*'" }
        @{ Line = 'Wait-KvKey tab/'; Expected = "'tab/a b'", 'tab/c', "'tab/d*'" }
        @{ Line = 'Get-KvMember spec'; Expected = 'spec-n1', 'spec-n2', 'spec-n3' }
    ) {
        'a b', 'c', 'd*' | ForEach-Object { Set-KvKey "tab/$_" 1 -WarningAction Ignore }
        # On a busy machine, the response may arrive too late for a single completion.
        Wait-SpecSuccess {
            $found = (TabExpansion2 $Line).CompletionMatches | Where-Object ResultType -EQ ParameterValue
            $found.CompletionText | Sort-Object | Should -BeExactly ($Expected | Sort-Object)
        }
    }

    It 'can be tested without causing an error' {
        Test-KvConnection | Should -BeTrue
    }

    It 'needs only one endpoint that responds, and warns about the others' {
        $refusing = "http://127.0.0.1:$(New-ClosedPort)"
        $other = Connect-KvCluster $refusing, $connection.Endpoint[0] -NoDefault -WarningVariable warned 3> $null
        $other.CurrentEndpoint | Should -BeExactly $connection.Endpoint[0]
        $warned | Should -HaveCount 1
        $warned | Should -BeLike "*$refusing*"
    }

    It 'fails if nothing listens' {
        $failure = { Connect-KvCluster "127.0.0.1:$(New-ClosedPort)" } |
            Should -Throw '*connection refused*' -ErrorId 'KvEndpointUnavailable*' -PassThru
        $failure.CategoryInfo.Category | Should -Be ConnectionError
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
        Get-KvNode spec-* | Where-Object ClientUrl -EQ (Get-KvConnection -Default).CurrentEndpoint | Stop-KvNode -Force
        Wait-SpecSuccess { Set-KvKey moved 1 -WarningAction SilentlyContinue }
        (Get-KvKey moved -WarningAction SilentlyContinue).Value | Should -Be '1'
    }
}

Describe 'Connect-KvCluster -WaitSec' -Tag Extended {
    AfterAll { Remove-SpecCluster late }

    It 'waits for a node that starts later on an IPv6 address' {
        $node = New-KvCluster late -Count 1
        $url = $node.ClientUrl.Replace('127.0.0.1', '[::1]')
        $job = Start-SpecJob { (Connect-KvCluster $using:url -WaitSec 600 -Verbose).CurrentEndpoint }
        Wait-Spec { $job.Verbose.Count -gt 0 }
        $node | Start-KvNode -ArgumentList '--listen-client-urls', $url, '--advertise-client-urls', $url
        Receive-SpecJob $job 4> $null | Should -BeExactly $url
    }
}

Describe 'A mistyped cluster name' {
    It 'is reported instead of the unencrypted password' {
        $credential = [pscredential]::new('anna', (ConvertTo-SecureString secret -AsPlainText -Force))
        $failure = { Connect-KvCluster sepc -Credential $credential } | Should -Throw -PassThru
        "$failure" | Should -BeLike "No cluster has the name 'sepc'. Known clusters: *spec*"
        "$failure" | Should -Not -BeLike '*unencrypted*'
    }

    It 'is reported without a login' {
        # The proxy refuses the connection, so the name is never resolved.
        { Connect-KvCluster sepc -Proxy "http://127.0.0.1:$(New-ClosedPort)" } |
            Should -Throw "No cluster has the name 'sepc'. *tried as a host*" -ErrorId 'KvEndpointUnavailable,*'
    }
}
