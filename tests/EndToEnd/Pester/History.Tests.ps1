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
