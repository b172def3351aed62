# Tests locks and elections.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
}

Describe 'A lock' {
    It 'is held by one client at a time' {
        $lock = Lock-KvResource deploy
        { Lock-KvResource deploy -TimeoutSec 1 } | Should -Throw -ErrorId 'KvTimeout*'
        $lock | Unlock-KvResource
        Lock-KvResource deploy -TimeoutSec 60 | Unlock-KvResource
    }

    It 'is held while a script runs' {
        Use-KvLock deploy { Test-KvKey deploy/* } | Should -BeTrue
        Test-KvKey deploy/* | Should -BeFalse
    }

    It 'is released when the script fails' {
        { Use-KvLock deploy { throw 'broken' } } | Should -Throw -ExpectedMessage 'broken'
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
}
