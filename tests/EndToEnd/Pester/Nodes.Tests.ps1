# Tests the states, restarts and removal of local nodes.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $shared = Connect-SpecCluster
    $ConfirmPreference = 'None'
}

Describe 'A single node' -Tag Faults {
    AfterAll { Remove-SpecCluster solo }

    It 'keeps its data through all its states' {
        $created = New-KvCluster solo -Count 1
        $created.Name, $created.State, $created.Pid | Should -BeExactly solo-n1, Stopped, $null
        $created.Arguments[0] | Should -BeExactly '--name'

        $output = Get-KvNode solo-n1 | Start-KvNode
        $output | Should -BeNullOrEmpty
        $running = Get-KvNode solo-n1
        $running.State | Should -Be Running
        $running.Pid | Should -BeGreaterThan 0
        $null = Connect-KvCluster
        Set-KvKey kept yes
        (Start-KvNode solo-n1 -PassThru).Pid | Should -Be $running.Pid

        Stop-Process $running.Pid -Force
        Wait-Spec { (Get-KvNode solo-n1).State -eq 'Crashed' }
        Start-KvNode solo-n1
        (Get-KvKey kept).Value | Should -BeExactly yes
        (Stop-KvNode solo-* -PassThru).State | Should -Be Stopped
        Stop-KvNode solo-n1 | Should -BeNullOrEmpty
    }
}

Describe 'Three nodes' -Tag Faults {
    BeforeAll { $null = New-KvCluster roll -Count 3 | Start-KvNode -PassThru | Connect-KvCluster }

    AfterAll { Remove-SpecCluster roll }

    It 'are restarted with their data' {
        Set-KvKey kept yes
        $before = Get-KvNode roll-*
        Restart-KvNode roll-n1 -WhatIf -PassThru | Should -BeNullOrEmpty
        $after = $before | Restart-KvNode -PassThru
        $after | Should -Be $before
        0..2 | ForEach-Object { $after[$_].Pid | Should -Not -Be $before[$_].Pid }
        (Get-KvKey kept).Value | Should -BeExactly yes
    }

    It 'are not restarted after one fails to start' -Tag Unix {
        Set-Content $TestDrive/broken "#!/bin/sh`necho no >&2; exit 1"
        chmod +x $TestDrive/broken
        $second = Get-KvNode roll-n2
        $problems = @{ ErrorAction = 'SilentlyContinue'; ErrorVariable = 'failed'; WarningVariable = 'warned' }
        Restart-KvNode roll-n1, roll-n2 -NodePath $TestDrive/broken @problems 3> $null
        $failed.Count, $warned.Count | Should -Be 1, 1
        $failed[0].FullyQualifiedErrorId | Should -BeLike 'KvNodeExited,*'
        $warned | Should -BeLike '*roll-n2*'
        (Get-KvNode roll-n2).Pid | Should -Be $second.Pid
    }

    It 'can be restarted when they are stopped' {
        Stop-KvNode roll-n1
        Restart-KvNode roll-n1 -Force
        (Get-KvNode roll-n1).State | Should -Be Running
    }

    It 'are degraded without a follower, and unhealthy when all are stopped' {
        $WarningPreference = 'SilentlyContinue'
        $leader = (Wait-KvCluster).Leader
        (Get-KvNode roll-* | Where-Object Name -NE $leader)[0] | Stop-KvNode
        $status = Get-KvClusterStatus
        $status.Health, $status.Online, $status.FailuresTolerated | Should -Be Degraded, 2, 0
        Test-KvClusterHealth | Should -BeTrue
        Test-KvClusterHealth -RequireAllMember | Should -Be $false
        Stop-KvNode roll-* -Force
        Test-KvClusterHealth -TimeoutSec 1 | Should -Be $false
    }
}

Describe 'A cluster that replaces a member' -Tag Faults {
    BeforeAll {
        $folder = (New-KvCluster swap -Count 3 | Start-KvNode -PassThru)[0].ClusterPath
        Stop-KvNode swap-n1
        $null = Connect-KvCluster -WarningAction Ignore
        Set-KvKey kept yes

        function Get-State { Get-KvNode swap-* | ForEach-Object { "$($_.Name) $($_.State)" } }
    }

    AfterAll { Remove-SpecCluster swap }

    It 'shows the old node as removed, and no longer connects to it' {
        Wait-SpecSuccess { Remove-KvMember swap-n1 }
        Get-State | Should -BeExactly 'swap-n1 Removed', 'swap-n2 Running', 'swap-n3 Running'
        $WarningPreference = 'Stop'
        Add-KvClusterNode swap | Start-KvNode
        $null = Connect-KvCluster
    }

    It 'skips the old node in restarts and starts' {
        # Without this file, it is as if another program had removed the member: the node finds out when it starts.
        Remove-Item $folder/swap-n1.removed
        $restarted = Get-KvNode swap-* | Restart-KvNode -PassThru -WarningVariable onRestart 3> $null
        $restarted.Name | Should -BeExactly swap-n2, swap-n3, swap-n4
        (Get-State)[0] | Should -BeExactly 'swap-n1 Removed'
        Start-KvNode swap-* -WarningVariable onStart 3> $null
        $onRestart.Count, $onStart.Count | Should -Be 1, 1
        $onRestart[0], $onStart[0] | Should -BeLikeExactly 'Skipping swap-n1*'
    }

    It 'is restored without the old node' {
        $null = Save-KvSnapshot $folder/saved.db
        Stop-KvNode swap-* -Force
        Remove-KvNode swap-n1
        Get-Item $folder/swap-n1* | Should -BeNullOrEmpty
        Get-KvNode swap-* | Restore-KvSnapshot $folder/saved.db -Force -PassThru | Start-KvNode
        $null = Connect-KvCluster
    }

    It 'removes a running node, but not through a connection to another cluster' {
        { Remove-KvNode swap-n2 -Connection $shared } | Should-FailOnce KvClusterMismatch
        Remove-KvNode swap-n2
        (Get-KvKey kept -WarningAction Ignore).Value | Should -BeExactly yes
        (Get-KvMember).Name | Sort-Object | Should -BeExactly swap-n3, swap-n4
        "$folder/swap-n2.kv" | Should -Not -Exist
    }

    It 'removes no member while it is down' {
        Stop-KvNode swap-* -Force
        { Remove-KvNode swap-n3 } | Should-FailOnce KvEndpointUnavailable
        Get-State | Should -BeExactly 'swap-n3 Stopped', 'swap-n4 Stopped'
        "$folder/swap-n3.kv" | Should -Exist
    }
}

Describe 'A cluster that has never started' {
    AfterAll { Remove-SpecCluster unused }

    It 'shrinks, but keeps one node' {
        $nodes = New-KvCluster unused -Count 3
        Remove-KvNode unused-n1 -WhatIf
        { Remove-KvNode unused-* } | Should -Throw '*Use Remove-KvCluster*'
        Get-KvNode unused-* | Should -HaveCount 3
        $nodes[0, 1] | Remove-KvNode
        $left = Get-KvNode unused-*
        $left | Should -HaveCount 1
        $left.Arguments | Should -Contain "unused-n3=$($left.PeerUrl)"
        { $nodes[0] | Start-KvNode } | Should-FailOnce KvNodeNotFound
    }
}
