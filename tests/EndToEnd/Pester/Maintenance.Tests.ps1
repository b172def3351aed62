# Tests health, hashes, metrics, alarms and maintenance.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
}

Describe 'A cluster' -Tag Extended {
    It 'is healthy until it loses its majority' {
        Test-KvClusterHealth | Should -BeTrue
        $status = Get-KvClusterStatus
        $status.Health | Should -Be 'Healthy'
        $status.Online | Should -Be 3
        $status.FailuresTolerated | Should -Be 1
        (Get-KvConnection | Get-KvClusterStatus).Leader | Should -BeLike 'spec-n?'
        Test-KvClusterHealth -RequireAllMember | Should -BeTrue
    }

    It 'has the same data on all members' {
        $revision = (Set-KvKey hashed 1 -PassThru).ModRevision
        Wait-SpecApplied
        foreach ($hashes in (Get-KvHash), (Get-KvHash -Revision $revision)) {
            $hashes.IsDifferent | Should -Be $false, $false, $false
            $hashes | Group-Object Hash, Revision | ForEach-Object Count | Should -Be 3
        }
        Get-KvHash -Revision 1000000 -ErrorAction SilentlyContinue -ErrorVariable failures
        $failures.FullyQualifiedErrorId -replace ',.*' | Should -Be (@('KvRevisionFuture') * 3)
    }

    It 'provides metrics' {
        (Get-KvMetric etcd_server_has_leader).Value | Should -Be @(1, 1, 1)
        $leads = Get-KvMetric etcd_server_is_leader
        $leads.Value | Sort-Object | Should -Be 0, 0, 1
        Get-KvMetric grpc_server_handled_total -Endpoint $leads[0].Endpoint |
            Where-Object { $_.Label.Keys -cnotcontains 'grpc_method' } | Should -BeNullOrEmpty
    }

    It 'has no alarm' {
        Get-KvAlarm | Should -BeNullOrEmpty
        Clear-KvAlarm
    }

    It 'is compacted' {
        1..10 | ForEach-Object { Set-KvKey compacted $_ }
        $newest = (Get-KvKey compacted).ModRevision
        Compress-KvHistory -Keep 2 -WhatIf
        (Get-KvKey compacted -Revision ($newest - 5)).Value | Should -Be '5'
        Compress-KvHistory -Keep 2 -Physical -Confirm:$false
        { Get-KvKey compacted -Revision ($newest - 5) } | Should-FailOnce KvRevisionCompacted
        (Get-KvKey compacted -Revision ($newest - 2)).Value | Should -Be '8'
        { Compress-KvHistory ($newest - 4) -Confirm:$false } | Should-FailOnce KvRevisionCompacted
    }

    It 'shows how far back its history reaches' {
        $before = Get-KvClusterStatus
        $start = Get-Date
        $revision = (Set-KvKey reach 1 -PassThru).ModRevision
        Compress-KvHistory $revision -Confirm:$false
        $after = Get-KvClusterStatus
        $before.OldestRevision | Should -BeLessThan $revision
        $after.OldestRevision | Should -Be $revision
        $after.HistorySince | Should -BeGreaterThan $start.AddSeconds(-2)
        $after.HistorySince | Should -BeLessOrEqual (Get-Date)
        $after | Format-List | Out-String | Should -Match 'HistorySince'
    }

    It 'is defragmented, the leader last' {
        $members = Get-KvMember | Optimize-KvStorage -PassThru -Confirm:$false
        $members | Should -HaveCount 3
        $members[-1].Name | Should -BeExactly (Get-KvClusterStatus).Leader
    }

    It 'can be awaited' {
        (Wait-KvCluster).Health | Should -Be 'Healthy'
    }

    It 'is measured without leaving keys behind' -Tag Extended {
        Measure-KvPerformance -WhatIf | Should -BeNullOrEmpty
        # A measurement keeps every latency in memory.
        { Measure-KvPerformance -DurationSeconds 2h } | Should -Throw '*between 1 and 3600*'
        $results = Measure-KvPerformance Put, Get, SerializableGet -DurationSeconds 1 -Concurrency 4
        $results.Operation | Should -Be Put, Get, SerializableGet
        foreach ($result in $results) {
            $result.Count, $result.Rate | Should -BeGreaterThan 0
            $result.Failed | Should -Be 0
            $ascending = 0.001, $result.Median, $result.P90, $result.P99, $result.Slowest
            $ascending | Sort-Object | Should -Be $ascending
        }
        Get-KvKey kv-measure/ -Prefix -CountOnly | Should -Be 0
    }
}
