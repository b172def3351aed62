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

Describe 'A lease' -Tag Extended {
    It 'is granted, shown with its keys, renewed and revoked with them' {
        $lease = New-KvLease 600
        $lease.Id | Should -Be $lease.LeaseId
        Set-KvKey l/a 1 -LeaseId $lease.LeaseId
        (Get-KvKey | Where-Object Lease -EQ $lease.HexId).Key | Should -Be 'l/a'
        ($lease | Get-KvLease -IncludeKey).AttachedKey | Should -Be 'l/a'
        ($lease | Update-KvLease -PassThru).Remaining.TotalSeconds | Should -BeGreaterThan 590
        $lease | Remove-KvLease -Confirm:$false
        Test-KvKey l/a | Should -BeFalse
        { Get-KvLease $lease.LeaseId } | Should -Throw -ErrorId 'KvLeaseNotFound*'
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

    It 'does not prevent writing its keys again after it has expired' {
        $rows = Set-KvKey l/again 1 -LeaseId ($lease = New-KvLease 600).LeaseId -PassThru
        $lease | Remove-KvLease -Confirm:$false
        $rows | Set-KvKey -WarningAction SilentlyContinue -WarningVariable warned
        (Get-KvKey l/again).LeaseId | Should -Be 0
        $warned.Count | Should -Be 1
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
