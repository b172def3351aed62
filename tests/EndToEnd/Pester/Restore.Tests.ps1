# Tests Restore-KvKey, which brings keys back to an earlier state.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster

    function Get-Text([string] $Prefix) { Get-KvKey $Prefix -Prefix | ForEach-Object { "$($_.Key)=$($_.Value)" } }
}

Describe 'Restore-KvKey' {
    BeforeEach {
        Remove-KvKey -From "`0" -Force
        'app/same', 'app/color', 'app/gone', 'apple' | ForEach-Object { Set-KvKey $_ old }
        $revision = (Get-KvKey apple).ModRevision
        Set-KvKey app/color new
        Remove-KvKey app/gone
        Set-KvKey app/added new
        Set-KvKey apple new
    }

    It 'shows the differences, and changes nothing' {
        $before = Get-Text *
        $review = Restore-KvKey app/ -Revision $revision -WhatIf
        $review | ForEach-Object { "$_ $($_.Before.Value) $($_.After.Value)" } | Should -Be 'Removed app/added new ', 'Changed app/color new old', 'Added app/gone  old'
        Get-Text * | Should -Be $before
    }

    It 'restores a folder in one transaction' {
        Restore-KvKey app/ -Revision $revision -Confirm:$false 6>&1 | Should -BeLike "app/ at revision $revision`: 1 added, 1 changed, 1 removed."
        Get-Text * | Should -Be 'app/color=old', 'app/gone=old', 'app/same=old', 'apple=new'
        $rows = Get-KvKey app/color, app/gone
        $rows[0].ModRevision | Should -Be $rows[1].ModRevision
        Restore-KvKey app/ -Revision $revision 6>&1 | Should -BeLike 'There is nothing to do: all 3 keys*'
    }

    It 'restores a time' -Tag Extended {
        $time = Get-SampledTime
        Remove-KvKey app/ -Prefix -Force
        Restore-KvKey app/ -AsOf $time -Confirm:$false 6> $null
        Get-Text app/ | Should -Be 'app/added=new', 'app/color=new', 'app/same=old'
    }

    It 'restores single keys, which can be piped' {
        Compare-KvRevision $revision | Where-Object Key -Like '*o*' | Restore-KvKey -Revision $revision -PassThru -Confirm:$false 6> $null | ForEach-Object { "$_" } |
            Should -Be 'Changed app/color', 'Added app/gone'
        { Restore-KvKey app -Prefix -Revision $revision -Confirm:$false } | Should-FailOnce KvPrefixAmbiguous
        Restore-KvKey app* -Prefix -Revision $revision -Confirm:$false 6> $null
        Get-Text * | Should -Be 'app/color=old', 'app/gone=old', 'app/same=old', 'apple=old'
    }

    It 'removes nothing if there were no keys' {
        { Restore-KvKey app/added -Revision $revision -Confirm:$false } | Should -Throw -ErrorId 'KvKeyNotFound*'
        { Restore-KvKey app -Revision $revision -Confirm:$false } | Should -Throw -ErrorId 'KvKeyNotFound*'
        Get-KvKey app/added | Should -Not -BeNullOrEmpty
    }

    It 'leaves keys of running programs alone' {
        $ended, $kept = (New-KvLease 600), (New-KvLease 600)
        Set-KvKey app/ended x -LeaseId $ended.LeaseId
        $revision = (Set-KvKey app/kept x -LeaseId $kept.LeaseId -PassThru).ModRevision
        $ended | Remove-KvLease
        Remove-KvKey app/kept
        Set-KvKey app/newer x -TimeToLive 600
        Restore-KvKey app/ -Revision $revision -Confirm:$false -WarningAction Stop 6> $null
        Get-Text app/ | Should -Be 'app/added=new', 'app/color=new', 'app/kept=x', 'app/newer=x', 'app/same=old'
        (Get-KvKey app/kept).LeaseId | Should -Be $kept.LeaseId
        { Restore-KvKey app/ended -Revision $revision -Confirm:$false } | Should -Throw '*its lease has ended*'
    }

    It 'reports that the history is compacted, and that there is no backup' {
        Compress-KvHistory -Keep 0 -Confirm:$false
        { Restore-KvKey app/ -Revision $revision } | Should -Throw -ErrorId 'KvBackupNotFound*' -ExpectedMessage '*compacted*no backups*'
    }
}
