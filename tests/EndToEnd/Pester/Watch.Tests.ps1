# Tests watches and waits, directly and as jobs.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
}

Describe 'Watch-KvKey' {
    It 'emits the changes since a revision' {
        $revision = (Set-KvKey w/a 1 -PassThru).ModRevision
        Set-KvKey w/a 2
        Remove-KvKey w/a
        $changes = Watch-KvKey w/ -Prefix -FromRevision $revision -IncludePrevious -First 3
        $changes.Type | Should -Be @('Put', 'Put', 'Delete')
        $changes[2].PreviousValue | Should -Be '2'
    }

    It 'starts with the existing keys' {
        Set-KvKey s/a 1
        (Watch-KvKey s/ -Prefix -IncludeSnapshot -First 1).Type | Should -Be 'Snapshot'
    }

    It 'emits only the selected types of changes' {
        $revision = (Set-KvKey k/a 1 -PassThru).ModRevision
        Remove-KvKey k/a
        (Watch-KvKey k/a -Event Delete -FromRevision $revision -First 1).Type | Should -Be 'Delete'
    }

    It 'is an error if the history is compacted' {
        $revision = (Set-KvKey c/a 1 -PassThru).ModRevision
        Set-KvKey c/a 2
        Compress-KvHistory ($revision + 1) -Confirm:$false
        { Watch-KvKey c/a -FromRevision $revision -First 1 } | Should -Throw -ErrorId 'KvRevisionCompacted*'
    }

    It 'runs in a job' {
        $job = Watch-KvKey j/ -Prefix -First 3 -AsJob
        1..3 | ForEach-Object { Set-KvKey j/k $_ }
        (Wait-Job $job | Receive-Job).Value | Should -Be @('1', '2', '3')
    }

    It 'stops when the job is stopped' {
        $job = Watch-KvKey x -AsJob
        Stop-Job $job
        $job.State | Should -Be 'Stopped'
    }
}

Describe 'Wait-KvKey' {
    It 'returns when a key meets the condition' {
        $job = Wait-KvKey ready -Value yes -AsJob
        Set-KvKey ready no
        Set-KvKey ready yes
        (Wait-Job $job | Receive-Job).Value | Should -Be 'yes'
    }

    It 'returns immediately if the condition is already met' {
        Set-KvKey there 1
        (Wait-KvKey there).Value | Should -Be '1'
        Wait-KvKey absent -Absent | Should -BeNullOrEmpty
    }

    It 'stops at its time limit' -Tag Extended {
        { Wait-KvKey never -TimeoutSec 1 } | Should -Throw -ErrorId 'KvTimeout*'
    }
}
