# Tests keys that expire, and renewed leases.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster

    # Waits until the remaining time of a lease increases.
    function Wait-Renewal($Lease) {
        $script:left = [timespan]::MaxValue
        Wait-Spec {
            $before = $left
            $script:left = ($Lease | Get-KvLease -ErrorAction SilentlyContinue -WarningAction SilentlyContinue).Remaining
            $left -gt $before
        }
    }
}

Describe 'A lease' -Tag Faults {
    It 'is granted, shown with its keys, renewed and revoked with them' {
        $lease = New-KvLease 600
        $lease.Id | Should -Be $lease.LeaseId
        $lease.TimeToLive.TotalSeconds | Should -Be 600
        Set-KvKey l/a 1 -LeaseId $lease.LeaseId
        Set-KvKey l/b 2 -LeaseId $lease.HexId
        (Get-KvKey | Where-Object Lease -EQ $lease.HexId).Key | Should -Be l/a, l/b
        ($lease | Get-KvLease -IncludeKey).AttachedKey | Should -BeExactly l/a, l/b
        $remaining = (Get-KvLease $lease.HexId).Remaining.TotalSeconds
        $remaining | Should -BeGreaterOrEqual 500
        $remaining | Should -BeLessOrEqual 600
        Get-KvLease | Should -Contain $lease

        $renewed = $lease | Update-KvLease -PassThru
        $renewed | Should -Be $lease
        $renewed.Remaining.TotalSeconds | Should -BeGreaterThan 590
        $lease | Update-KvLease | Should -BeNullOrEmpty

        $lease | Remove-KvLease -WhatIf
        Get-KvKey l/ -Prefix -CountOnly | Should -Be 2
        $lease | Remove-KvLease
        Get-KvKey l/ -Prefix -CountOnly | Should -Be 0
        { Get-KvLease $lease.LeaseId } | Should -Throw -ErrorId 'KvLeaseNotFound*'
        foreach ($command in 'Get-KvLease', 'Update-KvLease', 'Remove-KvLease') {
            { Invoke-Expression "$command $($lease.HexId)" } | Should-FailOnce KvLeaseNotFound
        }
    }

    It 'can have any unused id' {
        (New-KvLease 00:10:00 -LeaseId abc123).LeaseId | Should -Be 0xabc123
        { New-KvLease 600 -LeaseId abc123 } | Should -Throw '*already exists*'
        Remove-KvLease abc123
    }

    It 'is shared by the keys of a pipeline with -TimeToLive' {
        1..3 | ForEach-Object { [pscustomobject]@{ Key = "ttl/$_"; Value = $_ } } | Set-KvKey -TimeToLive 600
        $id = (Get-KvKey ttl/1).LeaseId
        (Get-KvKey ttl/ -Prefix).LeaseId | Should -Be $id, $id, $id
        (Get-KvLease $id).TimeToLive.TotalSeconds | Should -Be 600
        { Set-KvKey ttl/x 1 -TimeToLive 5 -LeaseId 7 } | Should -Throw '*TimeToLive*'
        Remove-KvLease $id
    }

    It 'is offered by tab completion' {
        $lease = New-KvLease 600
        # On a busy machine, the response may arrive too late for a single completion.
        Wait-Spec { (TabExpansion2 'Get-KvLease ').CompletionMatches.CompletionText -ccontains $lease.HexId }
        Remove-KvLease $lease
    }

    It 'is reported as lost if a renewal fails while a script runs' {
        $script = {
            param($lease)
            Remove-KvLease $lease.LeaseId
            Wait-KvKey never -TimeoutSec 2 -ErrorAction Ignore
        }
        { Use-KvLease 2 $script } | Should-FailOnce KvLeaseLost
    }

    It 'can be piped as an object, or as a property of another object' {
        $lease = New-KvLease 600
        Set-KvKey l/object 1 -LeaseId $lease
        (Get-KvLease $lease -IncludeKey).AttachedKey | Should -Be 'l/object'
        (Get-KvLease (Get-KvKey l/object)).LeaseId | Should -Be $lease.LeaseId
        Remove-KvLease $lease -Confirm:$false
        { Update-KvLease $lease } | Should -Throw "*$($lease.HexId.TrimStart('0'))*"
    }

    It 'is named in the error if it does not exist' {
        { Set-KvKey l/none 1 -LeaseId 77 } | Should -Throw '*(lease 000000000000004d)' -ErrorId 'KvLeaseNotFound*'
        { Lock-KvResource none -LeaseId 77 } | Should -Throw '*(lease 000000000000004d)' -ErrorId 'KvLeaseNotFound*'
    }

    It 'can have a negative id' {
        $lease = New-KvLease 600 -LeaseId -5
        Get-KvLease | Where-Object LeaseId -EQ -5 | Remove-KvLease -Confirm:$false
        { Get-KvLease $lease.HexId } | Should -Throw -ErrorId 'KvLeaseNotFound*'
    }

    It 'that has expired lets its keys be written again only with another lease, or explicitly without one' {
        $rows = Set-KvKey l/again 1 -LeaseId ($lease = New-KvLease 600).LeaseId -PassThru
        $lease | Remove-KvLease -Confirm:$false
        { $rows | Set-KvKey } | Should -Throw '*-LeaseId 0*' -ErrorId 'KvLeaseNotFound*'
        Test-KvKey l/again | Should -BeFalse
        ($rows | Set-KvKey -LeaseId 0 -PassThru).LeaseId | Should -Be 0
        { Set-KvKey l/again 2 -LeaseId $lease.LeaseId } | Should -Throw -ErrorId 'KvLeaseNotFound*'
    }

    It 'deletes its keys when it ends' {
        Set-KvKey l/short 1 -TimeToLive 5
        Wait-KvKey l/short -Absent -TimeoutSec 120
        Test-KvKey l/short | Should -BeFalse
    }

    It 'is renewed while a script runs, and then revoked' {
        Use-KvLease 5 {
            Set-KvKey l/kept 1 -LeaseId $_.LeaseId
            Wait-Renewal $_
            Test-KvKey l/kept
        } | Should -BeTrue
        Test-KvKey l/kept | Should -BeFalse
    }

    It 'is renewed at another node when one crashes' {
        Use-KvLease 10 {
            Set-KvKey l/through 1 -LeaseId $_.LeaseId
            $node = Get-KvNode spec-* | Where-Object ClientUrl -EQ (Get-KvConnection).CurrentEndpoint
            # An election could outlast the lease.
            (Get-KvMember | Where-Object { $_.Name -ne $node.Name -and -not $_.IsLeader })[0] | Move-KvLeader -Confirm:$false
            $node | Stop-KvNode -Force
            # A new leader resets the remaining time of every lease once, so a single renewal proves nothing.
            Wait-Renewal $_
            Wait-Renewal $_
            Test-KvKey l/through -WarningAction SilentlyContinue
        } | Should -BeTrue
    }
}
