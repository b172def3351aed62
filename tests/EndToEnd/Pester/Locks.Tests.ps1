# Tests locks and elections.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $other = Connect-SpecCluster | Connect-KvCluster -NoDefault

    # Waits until this many clients hold or await a lock or an election.
    function Wait-Queue([string] $Name, [int] $Length) {
        Wait-Spec { (Get-KvKey "$Name/" -Prefix -CountOnly) -eq $Length }
    }
}

Describe 'A lock' {
    It 'is held by one client at a time' {
        $lock = Lock-KvResource deploy
        { Lock-KvResource deploy -TimeoutSec 1 } | Should -Throw -ErrorId 'KvTimeout*'
        $lock | Unlock-KvResource
        Lock-KvResource deploy -TimeoutSec 60 | Unlock-KvResource
    }

    It 'goes to the next client in line' -Tag Extended {
        $held = Lock-KvResource line
        $held.IsHeld | Should -BeTrue
        $held.LockKey | Should -BeLikeExactly 'line/*'
        { Lock-KvResource line -TimeoutSec 1 -Connection $other } | Should-FailOnce KvTimeout
        Get-KvKey line/ -Prefix -CountOnly | Should -Be 1

        $waiter = Start-SpecJob { Lock-KvResource line -Connection $using:other }
        Wait-Queue line 2
        $waiter.State | Should -Be Running
        $held | Unlock-KvResource
        $held.IsHeld | Should -BeExactly $false
        $next = Receive-SpecJob $waiter
        $next.LockKey | Should -Not -Be $held.LockKey
        Unlock-KvResource -LockKey $next.LockKey
        Get-KvKey line/ -Prefix -CountOnly | Should -Be 0
    }

    It 'is given up by a waiter and a holder that are stopped' -Tag Extended {
        $holder = Start-SpecJob {
            $null = $using:other | Connect-KvCluster
            Use-KvLock stopped { Wait-KvKey never }
        }
        Wait-Queue stopped 1
        $waiter = Start-SpecJob { Lock-KvResource stopped -Connection $using:other }
        Wait-Queue stopped 2
        Stop-Job $waiter
        Wait-Queue stopped 1
        Stop-Job $holder
        Wait-Queue stopped 0
        Wait-Spec { $waiter.State -eq 'Stopped' -and $holder.State -eq 'Stopped' }
    }

    It 'is released by a function that passes on its switch -Force' {
        Lock-KvResource forced | Unlock-KvResource -Force:$false
        Unlock-KvResource -LockKey (Lock-KvResource forced -NoWait).LockKey -Force:$false
        Test-KvKey forced/* | Should -BeFalse
    }

    It 'is held while a script runs' {
        $key, $exists = Use-KvLock deploy { param($lock) $lock.LockKey; Test-KvKey $lock.LockKey }
        $key | Should -BeLikeExactly 'deploy/*'
        $exists | Should -BeTrue
        Test-KvKey deploy/* | Should -BeFalse
    }

    It 'is released when the script fails' {
        { Use-KvLock deploy { 'before'; throw 'broken' } } | Should -Throw -ExpectedMessage 'broken'
        Test-KvKey deploy/ -Prefix | Should -BeExactly $false
        Lock-KvResource deploy -TimeoutSec 60 | Unlock-KvResource
    }

    It 'is lost with its key, even if the key is created again' {
        $lock = Lock-KvResource deploy
        $lock.IsHeld | Should -BeTrue
        Remove-KvKey $lock.LockKey
        Set-KvKey $lock.LockKey '' -LeaseId $lock.LeaseId
        $lock.IsHeld | Should -BeFalse
        $lock | Unlock-KvResource 3>&1 | Should -BeLike '*was lost*'
    }

    It 'is lost with a lease that the user renews' {
        $lease = New-KvLease 600
        $lock = Lock-KvResource deploy -LeaseId $lease.LeaseId
        $lock.IsHeld | Should -BeTrue
        $lease | Remove-KvLease -Confirm:$false
        $lock.IsHeld | Should -BeFalse
    }

    It 'is not held after its connection is closed' {
        $connection = Get-KvNode spec-n1 | Connect-KvCluster -NoDefault
        $lock = Lock-KvResource closed -Connection $connection
        $connection | Disconnect-KvCluster
        $lock.IsHeld | Should -BeFalse
        Remove-KvLease $lock.LeaseId -Confirm:$false
    }

    It 'reports a loss at the very end of a script, as a lease does' {
        { Use-KvLock deploy { Unlock-KvResource -LockKey $_.LockKey } } | Should -Throw -ErrorId 'KvLeaseLost*'
        { Use-KvLease 600 { $_ | Remove-KvLease -Confirm:$false } } | Should -Throw -ErrorId 'KvLeaseLost*'
    }
}

Describe 'An election' {
    It 'is lost with the key of its leader' {
        $candidacy = Enter-KvElection boss anna
        $candidacy.IsLeader | Should -BeTrue
        Remove-KvKey $candidacy.LeaderKey
        $candidacy.IsLeader | Should -BeFalse
        $candidacy | Exit-KvElection 3>&1 | Should -BeLike '*was lost*'
    }

    It 'has a leader until it resigns' {
        { Get-KvElection boss } | Should -Throw -ErrorId 'KvElectionNotFound*'
        $candidacy = Enter-KvElection boss anna
        (Get-KvElection boss).Value | Should -Be 'anna'
        (Watch-KvElection boss -First 1).Value | Should -Be 'anna'
        $candidacy | Exit-KvElection
        { Get-KvElection boss } | Should -Throw -ErrorId 'KvElectionNotFound*'
    }

    It 'goes to the next candidate, which a watch reports' -Tag Extended {
        $watch = Start-SpecJob { Watch-KvElection primary -First 2 -Connection $using:other }
        $first = Enter-KvElection primary host-1
        $first.IsLeader | Should -BeTrue
        Wait-Spec { $watch.Output.Count -eq 1 }
        { Enter-KvElection primary host-2 -TimeoutSec 1 -Connection $other } | Should-FailOnce KvTimeout

        $waiter = Start-SpecJob { Enter-KvElection primary host-3 -Connection $using:other }
        Wait-Queue primary 2
        $first | Exit-KvElection
        $first.IsLeader | Should -BeExactly $false
        (Receive-SpecJob $watch).Value | Should -BeExactly host-1, host-3
        Exit-KvElection (Receive-SpecJob $waiter)
        Test-KvKey primary/ -Prefix | Should -BeExactly $false
    }
}
