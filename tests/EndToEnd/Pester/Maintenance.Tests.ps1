# Tests health, hashes, metrics, alarms and maintenance.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
}

Describe 'A cluster' {
    It 'is healthy until it loses its majority' {
        Test-KvClusterHealth | Should -BeTrue
        $status = Get-KvClusterStatus
        $status.Health | Should -Be 'Healthy'
        $status.Online | Should -Be 3
        $status.FailuresTolerated | Should -Be 1
    }

    It 'has the same data on all members' {
        Set-KvKey hashed 1
        $revision = (Get-KvKey hashed).ModRevision
        Wait-Spec { (Get-KvHash -Revision $revision | Where-Object IsDifferent).Count -eq 0 -and (Get-KvHash -Revision $revision).Count -eq 3 }
    }

    It 'provides metrics' {
        (Get-KvMetric etcd_server_has_leader).Value | Should -Be @(1, 1, 1)
    }

    It 'has no alarm' {
        Get-KvAlarm | Should -BeNullOrEmpty
        Clear-KvAlarm
    }

    It 'is defragmented and compacted' {
        Get-KvMember | Optimize-KvStorage -Confirm:$false
        1..5 | ForEach-Object { Set-KvKey compacted $_ }
        Compress-KvHistory -Keep 2 -Confirm:$false
        { Get-KvKey compacted -Revision 2 } | Should -Throw -ErrorId 'KvRevisionCompacted*'
    }

    It 'can be awaited' {
        (Wait-KvCluster).Health | Should -Be 'Healthy'
    }
}
