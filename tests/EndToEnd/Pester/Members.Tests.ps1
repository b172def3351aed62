# Tests listing, adding, promoting and removing members, and leadership transfer.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
}

Describe 'Members' {
    It 'are listed with one leader' {
        (Get-KvMember).Count | Should -Be 3
        (Get-KvMember | Where-Object IsLeader).Name | Should -Match '^spec-n[123]$'
        (Get-KvMember spec-n1).Status | Should -Be 'Online'
        { Get-KvMember nobody } | Should -Throw -ErrorId 'KvMemberNotFound*'
    }

    It 'report the version of kvnode' {
        (Get-KvMember).KvVersion | Should -Be (, "$((Get-Module Kv).Version)" * 3)
    }

    It 'are found by ids in every notation' {
        foreach ($member in Get-KvMember) {
            foreach ($id in "0x$($member.HexId)", $member.Id, "'$($member.HexId)'", '$member') {
                (Invoke-Expression "Get-KvMember -NoStatus -Id $id").Name | Should -Be $member.Name
            }
        }
    }

    It 'transfer leadership' {
        $follower = (Get-KvMember | Where-Object { -not $_.IsLeader })[0]
        $follower | Move-KvLeader -Confirm:$false
        (Get-KvMember $follower.Name).IsLeader | Should -BeTrue
    }

    It 'join as learners, are promoted, and are removed' -Tag Extended {
        Get-KvNode spec-n1 | Add-KvClusterNode -Learner | Start-KvNode
        Wait-SpecApplied
        (Get-KvMember | Where-Object IsLearner).Name | Should -Be 'spec-n4'
        Wait-Spec { try { Set-KvMember spec-n4 -Promote; $true } catch { $false } }
        (Get-KvMember spec-n4).IsLearner | Should -BeFalse
        Wait-Spec { try { Remove-KvMember spec-n4 -Confirm:$false; $true } catch { $false } }
        (Get-KvMember).Name | Should -Not -Contain 'spec-n4'
        Wait-Spec { (Get-KvNode spec-n4).State -ne 'Running' }
        (Get-KvNode spec-n4).State | Should -Be 'Removed'
        Remove-KvNode spec-n4 -Confirm:$false
        (Get-KvNode spec-*).Name | Should -Be 'spec-n1', 'spec-n2', 'spec-n3'
    }

    It 'are not added with -WhatIf' {
        Add-KvMember "http://127.0.0.1:$(New-ClosedPort)" -WhatIf
        (Get-KvMember).Count | Should -Be 3
    }
}
