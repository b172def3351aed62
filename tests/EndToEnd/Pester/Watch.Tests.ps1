# Tests watches and waits, directly and as jobs.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $connection = Connect-SpecCluster
}

Describe 'Watch-KvKey' {
    It 'emits the changes since a revision' {
        $revision = (Set-KvKey w/a 1 -PassThru).ModRevision
        Set-KvKey w/a 2
        Set-KvKey w/b x
        Remove-KvKey w/a
        $changes = Watch-KvKey w/ -Prefix -FromRevision $revision -IncludePrevious -First 4
        $changes.Type | Should -Be Put, Put, Put, Delete
        $changes.Key | Should -BeExactly w/a, w/a, w/b, w/a
        $changes.PreviousValue | Should -Be $null, '1', $null, '2'
        $changes.IsCreate | Should -Be $true, $false, $true, $false
        $changes[3].Value | Should -Be $null
    }

    It 'selects keys by pattern, prefix, interval and name' {
        $since = @{ FromRevision = (Set-KvKey f/a1 1 -PassThru).ModRevision }
        Set-KvKey f/b1 1
        Remove-KvKey f/a1
        Set-KvKey f/a2 1
        (Watch-KvKey f/a? -Event Put @since -First 2).Key | Should -BeExactly f/a1, f/a2
        (Watch-KvKey f/ -Prefix -Event Delete @since -First 1).Type | Should -Be Delete
        ('f/b1', 'f/a2' | Watch-KvKey @since -First 2).Key | Sort-Object | Should -BeExactly f/a2, f/b1
        (Watch-KvKey -From f/b -To f/c @since -First 1).Key | Should -BeExactly f/b1
        (Watch-KvKey -LiteralKey f/b1 @since -First 1).Key | Should -BeExactly f/b1
    }

    It 'emits values as objects or bytes' {
        $watch = @{ FromRevision = (Set-KvKey json '{"n":1}' -PassThru).ModRevision; First = 1 }
        (Watch-KvKey json -AsJson @watch).Value.n | Should -Be 1
        (Watch-KvKey json -AsJson @watch).Value.n | Should -BeOfType long
        (Watch-KvKey json -AsByteStream @watch).Value.GetType() | Should -Be ([byte[]])
        (Watch-KvKey json -AsByteStream @watch).Value | Should -Be ([Text.Encoding]::UTF8.GetBytes('{"n":1}'))
    }

    It 'continues with changes after the existing keys' {
        Set-KvKey e/a 1
        Set-KvKey e/b 2
        $job = Start-SpecJob { Watch-KvKey e/ -Prefix -IncludeSnapshot -First 3 -Connection $using:connection }
        Wait-Spec { $job.Output.Count -eq 2 }
        Set-KvKey e/a 3
        $changes = Receive-SpecJob $job
        $changes.Type | Should -Be Snapshot, Snapshot, Put
        $changes.Value | Should -Be '1', '2', '3'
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

    It 'runs in a job, which gets every change after its start' {
        Set-KvKey j/before x
        $job = Watch-KvKey j/ -Prefix -First 3 -AsJob -JobName watcher
        1..3 | ForEach-Object { Set-KvKey j/k $_ }
        (Get-Job watcher).Name | Should -BeExactly watcher
        (Wait-Job $job | Receive-Job).Value | Should -Be @('1', '2', '3')
        $job.State | Should -Be Completed
        $job.HasMoreData | Should -BeExactly $false
        Remove-Job $job
    }

    It 'watches piped keys in one job' {
        $job = 'p/a', 'p/b' | Watch-KvKey -AsJob
        'p/b', 'p/a', 'p/c' | ForEach-Object { Set-KvKey $_ 1 }
        Wait-Spec { $job.Output.Count -eq 2 }
        (Receive-Job $job).Key | Sort-Object | Should -BeExactly p/a, p/b
        Stop-Job $job
        $job.State | Should -Be Stopped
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

    It 'waits for a condition, a value and a removal' -Tag Extended {
        $job = Start-SpecJob {
            $null = $using:connection | Connect-KvCluster
            (Wait-KvKey n -Condition { [int] $_.Value -ge 3 } -Verbose).Value
            (Wait-KvKey n -Value 5).Value
            Wait-KvKey n -Absent
            'gone'
        }
        Wait-Spec { $job.Verbose.ReadAll() -match 'watching from' }
        1..5 | ForEach-Object { Set-KvKey n $_ }
        Wait-Spec { $job.Output.Count -eq 2 }
        Remove-KvKey n
        Receive-SpecJob $job | Should -Be '3', '5', gone
    }

    It 'evaluates a condition in a job' {
        $job = Wait-KvKey count -Condition { [int] $_.Value -ge 2 } -AsJob
        1..2 | ForEach-Object { Set-KvKey count $_ }
        (Receive-SpecJob $job).Value | Should -Be '2'
    }

    It 'fails its job if the condition throws' {
        Set-KvKey there 1
        $job = Wait-KvKey there -Condition { throw 'broken' } -AsJob
        { Receive-SpecJob $job } | Should -Throw '*broken*'
        $job.State | Should -Be Failed
    }

    It 'stops at its time limit, without ending the script' -Tag Extended {
        $job = Wait-KvKey never -TimeoutSec 1 -AsJob
        { Wait-KvKey never -TimeoutSec 1 } | Should -Throw -ErrorId 'KvTimeout*'
        Wait-KvKey never -TimeoutSec 1 -ErrorAction SilentlyContinue | Should -BeNullOrEmpty
        { Receive-SpecJob $job } | Should-FailOnce KvTimeout
    }
}

Describe 'A watch whose node is killed' -Tag Extended {
    BeforeAll { $http = [System.Net.Http.HttpClient]::new() }

    AfterAll { $http.Dispose() }

    It 'emits each of 10,000 changes once and in order' {
        $watched, $others = Get-KvNode spec-n[123]
        $job = Start-SpecJob {
            $null = Get-KvNode spec-n[123] | Connect-KvCluster
            Watch-KvKey load/ -Prefix -Verbose
        }
        Wait-Spec { $job.Verbose.ReadAll() -match 'watching from' }

        # Each round has 64 concurrent writes. The node is killed during one of them.
        $keys = 0..63 | ForEach-Object { [Convert]::ToBase64String([Text.Encoding]::UTF8.GetBytes("load/$_")) }
        for ($written = 0; $written -lt 10000) {
            $puts = foreach ($i in 0..63) {
                $body = [System.Net.Http.StringContent]::new('{{"key":"{0}","value":"{0}"}}' -f $keys[$i])
                $http.PostAsync("$($others[$i % 2].ClientUrl)/v3/kv/put", $body)
            }
            if ($written -gt 3000 -and $watched.State -eq 'Running') {
                Wait-Spec { $job.Output.Count -gt 0 }
                $watched = $watched | Stop-KvNode -Force -PassThru
            }
            $written += ($puts.GetAwaiter().GetResult().IsSuccessStatusCode -eq $true).Count
        }
        $last = (Get-KvKey load/ -Prefix -SortBy ModRevision -WarningAction Ignore)[-1].ModRevision
        Wait-Spec { $job.Output[$job.Output.Count - 1].ModRevision -ge $last }
        Stop-Job $job

        # There are no other writes, so the revisions must be contiguous.
        $revisions = $job.Output.ReadAll().ModRevision
        "$revisions" | Should -Be "$($revisions[0]..$revisions[-1])"
        $revisions.Count | Should -BeGreaterOrEqual 10000
        $job.Verbose.ReadAll() -match 'resuming at revision' | Should -Not -BeNullOrEmpty
    }
}

Describe 'A watch of many keys' {
    It 'reports each, and does not block other requests' {
        $keys = 1..70 | ForEach-Object { "many/$_" }
        $from = (Invoke-KvTransaction $keys.ForEach{ New-KvOperation Put $_ 1 }).Revision
        (Watch-KvKey $keys -FromRevision $from -First 70 | Get-KvKey).Key | Sort-Object | Should -Be ($keys | Sort-Object)
    }
}

Describe 'A quiet period' {
    It 'emits one array with the last change of each key' {
        $first = (Set-KvKey burst/a 1 -PassThru).ModRevision
        Set-KvKey burst/b 2
        Set-KvKey burst/a 3
        Watch-KvKey burst/ -Prefix -FromRevision $first -QuietPeriod 1 -First 1 | ForEach-Object { "$($_.Value)" } | Should -Be '2 3'
    }
}
