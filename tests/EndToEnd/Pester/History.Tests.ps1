# Tests earlier revisions, times, differences and compaction.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
}

Describe 'History' {
    BeforeAll {
        $first = (Set-KvKey h/a 1 -PassThru).ModRevision
        Set-KvKey h/a 2
        Set-KvKey h/b x
        Remove-KvKey h/b
        $last = (Set-KvKey h/c new -PassThru).ModRevision
    }

    It 'can be read at a revision' {
        (Get-KvKey h/a -Revision $first).Value | Should -Be '1'
        Get-KvKey h/ -Prefix -CountOnly -Revision ($last - 1) | Should -Be 1
    }

    It 'includes deleted keys' {
        (Get-KvKeyHistory h/a).Value | Should -Be @('1', '2')
        (Get-KvKeyHistory h/b).Type | Should -Be @('Put', 'Delete')
    }

    It 'shows the changes between two revisions' {
        Compare-KvRevision $first $last -Prefix h/ | ForEach-Object { "$_" } | Should -Be @('Changed h/a', 'Added h/c')
    }

    It 'compares a revision with a later one, the current one, or itself' {
        'a', 'b', 'c' | ForEach-Object { Set-KvKey diff/$_ 1 }
        $from = (Set-KvKey diff/z 1 -PassThru).ModRevision
        Set-KvKey diff/b 2
        Remove-KvKey diff/c
        $to = (Set-KvKey diff/d 1 -PassThru).ModRevision
        Set-KvKey diff/e later

        $between = Compare-KvRevision $from $to -Prefix diff/
        [string[]] $between | Should -BeExactly 'Changed diff/b', 'Removed diff/c', 'Added diff/d'
        $between[0].Before.Value, $between[0].After.Value | Should -Be '1', '2'
        Compare-KvRevision $from -Prefix diff/ | Should -HaveCount 4
        Compare-KvRevision $to $to -Prefix diff/ | Should -BeNullOrEmpty
        { Compare-KvRevision 1000000000 } | Should-FailOnce KvRevisionFuture
    }

    It 'can be read at a time' -Tag Extended {
        $then = Get-SampledTime
        Set-KvKey h/c newer
        (Get-KvKey h/c -AsOf $then).Value | Should -Be 'new'
        { Get-KvKey h/c -AsOf $then.AddYears(-1) } | Should -Throw -ErrorId 'KvTimeUnknown*'
    }

    It 'is not available before a compaction' {
        Compress-KvHistory $last -Confirm:$false
        { Get-KvKey h/a -Revision $first } | Should -Throw -ErrorId 'KvRevisionCompacted*'
        { Get-KvKey h/a -Revision 1000000 } | Should -Throw '*(revision 1000000)' -ErrorId 'KvRevisionFuture*'
    }
}

Describe 'The history of a new cluster' -Tag Extended {
    BeforeAll {
        $null = New-KvCluster history -Count 1 | Start-KvNode -PassThru | Connect-KvCluster

        function Get-Change([string] $Key) { Get-KvKeyHistory $Key | ForEach-Object ToString }
    }

    AfterAll { Remove-SpecCluster history }

    It 'lists every change since the last compaction in order' {
        Get-Change h | Should -BeNullOrEmpty
        Set-KvKey h 1
        Set-KvKey a x
        Set-KvKey h 2
        Remove-KvKey h
        Set-KvKey h 3
        Get-Change h | Should -BeExactly 'Put h @2', 'Put h @4', 'Delete h @5', 'Put h @6'
        Get-Change a | Should -BeExactly 'Put a @3'

        # The newest change belongs to the deleted key, then to one that sorts before it, then to one after it.
        Remove-KvKey h
        (Get-Change h)[-1] | Should -BeExactly 'Delete h @7'
        Set-KvKey b x
        Get-Change h | Should -HaveCount 5
        Remove-KvKey b
        Set-KvKey z x
        Get-Change b | Should -BeExactly 'Put b @8', 'Delete b @9'
        Get-Change h | Should -HaveCount 5
        Get-Change never | Should -BeNullOrEmpty

        Compress-KvHistory -Revision 4 -Confirm:$false
        Get-Change h | Should -BeExactly 'Put h @4', 'Delete h @5', 'Put h @6', 'Delete h @7'
        Get-Change a | Should -BeExactly 'Put a @3'
        Compress-KvHistory -Revision 10 -Confirm:$false
        Get-Change h | Should -BeNullOrEmpty
        Get-Change z | Should -BeExactly 'Put z @10'
        2, 3 | ForEach-Object { Set-KvKey z $_ }
        ('z' | Get-KvKeyHistory | Where-Object ModRevision -GT 10).Value | Should -Be '2', '3'
    }

    It 'keeps its times through a crash' {
        Set-KvKey t one
        $first = Get-SampledTime
        Set-KvKey t/other x
        Set-KvKey t two
        # A change after the last sample would make the time until the restart unknown.
        $second = Get-SampledTime -KeepKey
        (Get-KvKey t -AsOf $first).Value | Should -BeExactly one
        Get-KvKey t -Prefix -CountOnly -AsOf $first.ToUniversalTime() | Should -Be 1

        Stop-KvNode history-n1 -Force
        Start-KvNode history-n1
        (Get-KvKey t -AsOf $first).Value | Should -BeExactly one
        (Get-KvKey t -AsOf $second).Value | Should -BeExactly two
        { Get-KvKey t -AsOf $first.AddDays(-1) } | Should-FailOnce KvTimeUnknown
        { Get-KvKey t -AsOf $first.AddDays(1) } | Should-FailOnce KvTimeUnknown
        { Get-KvKey t -AsOf $first -Revision 2 } | Should-FailOnce KvParameterConflict
    }
}
