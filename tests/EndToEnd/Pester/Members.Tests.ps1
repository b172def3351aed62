# Tests listing, adding, promoting and removing members, and leadership transfer.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
}

Describe 'Members' -Tag Extended {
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

    It 'are found by name, by pattern and as piped objects' {
        $all = Get-KvMember
        $all.Name | Sort-Object | Should -BeExactly spec-n1, spec-n2, spec-n3
        Get-KvMember $all[0].Name | Should -Be $all[0]
        Get-KvMember -Id "0x$($all[0].HexId)" | Should -Be $all[0]
        $all[0] | Get-KvMember | Should -Be $all[0]
        Get-KvMember spec-* -NoStatus | Should -HaveCount 3
        { Get-KvMember -Id 0x1 } | Should-FailOnce KvMemberNotFound
    }

    It 'transfer leadership' {
        $leader = (Get-KvClusterStatus).Leader
        $follower = (Get-KvMember | Where-Object { -not $_.IsLeader })[0]
        Move-KvLeader $follower.Name -WhatIf
        (Get-KvClusterStatus).Leader | Should -BeExactly $leader
        $follower | Move-KvLeader -Confirm:$false
        (Get-KvMember $follower.Name).IsLeader | Should -BeTrue
        Wait-SpecApplied
        Move-KvLeader $leader
        Wait-Spec { (Get-KvClusterStatus).Leader -eq $leader }
        { Move-KvLeader nobody } | Should-FailOnce KvMemberNotFound
    }

    It 'join as learners, are promoted, and are removed' -Tag Extended {
        Get-KvNode spec-n1 | Add-KvClusterNode -Learner | Start-KvNode
        Wait-SpecApplied
        (Get-KvMember | Where-Object IsLearner).Name | Should -Be 'spec-n4'
        Wait-SpecSuccess { Set-KvMember spec-n4 -Promote }
        (Get-KvMember spec-n4).IsLearner | Should -BeFalse
        Wait-SpecSuccess { Remove-KvMember spec-n4 -Confirm:$false }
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

Describe 'A cluster of one member' -Tag Extended {
    BeforeAll { $null = New-KvCluster grow -Count 1 | Start-KvNode -PassThru | Connect-KvCluster }

    AfterAll { 'grow', 'spare' | ForEach-Object { Remove-SpecCluster $_ } }

    It 'adds, promotes and removes a learner that is started by hand' {
        # This node only provides free ports and paths.
        $spare = New-KvCluster spare -Count 1
        $first = Get-KvMember -NoStatus
        $added = Add-KvMember $spare.PeerUrl -Learner
        $added.IsLearner, $added.Status, $added.Name | Should -Be $true, NotStarted, ''
        { Add-KvMember $spare.PeerUrl } | Should -Throw '*Peer URLs already exists*'

        $arguments = @(
            '--name', 'second', '--data-dir', $spare.DataDirectory, '--log-outputs', $spare.LogPath
            '--initial-cluster', "grow-n1=$($first.PeerUrl),second=$($spare.PeerUrl)"
            '--initial-cluster-state', 'existing'
            '--listen-client-urls', $spare.ClientUrl, '--advertise-client-urls', $spare.ClientUrl
            '--listen-peer-urls', $spare.PeerUrl, '--initial-advertise-peer-urls', $spare.PeerUrl
        )
        $line = $arguments -replace '.+', '"$0"' -join ' '
        $process = [System.Diagnostics.Process]::Start((Get-Process -Id (Get-KvNode grow-n1).Pid).Path, $line)
        try {
            $promoted = Wait-SpecSuccess { Get-KvMember second | Set-KvMember -Promote -PassThru }
            $promoted.Id, $promoted.IsLearner | Should -Be $added.Id, $false
            Set-KvMember second -PeerUrl $spare.PeerUrl
            { Set-KvMember nobody -Promote } | Should-FailOnce KvMemberNotFound
            { Set-KvMember second } | Should -Throw '*-Promote or -PeerUrl*'
            Remove-KvMember second -WhatIf
            Get-KvMember -NoStatus | Should -HaveCount 2

            # The cluster refuses to remove a member until all have been connected for a few seconds.
            Wait-SpecSuccess { Get-KvMember second | Remove-KvMember -Confirm:$false }
            Wait-Spec { $process.HasExited }
            $process.ExitCode | Should -Be 0
        }
        finally { $process.Kill() }
        (Get-KvMember).Id | Should -Be $first.Id
        { Remove-KvMember -Id $added.HexId -Confirm:$false } | Should-FailOnce KvMemberNotFound
    }

    It 'accepts one local learner, and keeps no trace of a refused one' {
        Get-KvNode grow-* | Add-KvClusterNode -Learner | Start-KvNode
        (Get-KvMember | Where-Object IsLearner).Name | Should -BeExactly grow-n2
        { Add-KvClusterNode grow -Learner } | Should -Throw
        Get-KvNode grow-* | Should -HaveCount 2
        Add-KvClusterNode grow -WhatIf | Should -BeNullOrEmpty
        Get-KvMember | Should -HaveCount 2
        { Add-KvClusterNode nothing } | Should-FailOnce KvNodeNotFound
    }
}
