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

    It 'is offered by tab completion, also after a large folder' {
        1..1100 | ForEach-Object { [pscustomobject] @{ Key = "tab-data/$_"; Value = 1 } } | Set-KvKey
        $null = Lock-KvResource tab-owned -Owner a -TimeToLive 600
        $lock = Lock-KvResource tab-plain/eu
        foreach ($command in 'Use-KvLock', 'Get-KvLock', 'Unlock-KvResource -Name', 'Get-KvElection') {
            # On a busy machine, the response may arrive too late for a single completion.
            Wait-Spec { "$((TabExpansion2 "$command tab-").CompletionMatches.CompletionText)" -eq 'tab-owned tab-plain/eu' }
        }
        $lock | Unlock-KvResource
    }

    It 'gives the lock to the script as $_, and keeps the variables of a loop visible' {
        'web1', 'web2' | ForEach-Object { $server = $_; Use-KvLock deploy { "$server $($_.Name)" } } |
            Should -Be 'web1 deploy', 'web2 deploy'
    }

    It 'fails a waiter when another client <Action>' -Tag Extended -ForEach @(
        @{ Action = 'releases its place'; End = { param($claim) $claim | Unlock-KvResource -Force } }
        @{ Action = 'revokes its lease'; End = { param($claim) Remove-KvLease $claim.LeaseId -Confirm:$false } }
    ) {
        $held = Lock-KvResource places
        $waiter = Start-SpecJob { try { Lock-KvResource places -Connection $using:other } catch { $_.FullyQualifiedErrorId } }
        Wait-Queue places 2
        & $End (Get-KvLock places)[1]
        $held | Unlock-KvResource
        Receive-SpecJob $waiter | Should -BeLike 'KvLeaseLost,*'
    }

    It 'writes nothing when an attempt without waiting is refused' {
        $held = Lock-KvResource refused
        { Lock-KvResource refused -NoWait } | Should-FailOnce KvTimeout
        (Set-KvKey after refusal -PassThru).ModRevision | Should -Be ($held.Revision + 1)
        $held | Unlock-KvResource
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
        { $lock | Unlock-KvResource } | Should-FailOnce KvLeaseLost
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

Describe 'Keys without a lease below a name' {
    BeforeAll {
        function Add-Data([string] $Folder, [int] $Count) {
            1..$Count | ForEach-Object { [pscustomobject] @{ Key = "$Folder/$_"; Value = 1 } } | Set-KvKey
        }
    }

    It 'do not block a lock, and are not listed' {
        foreach ($version in 7, 8) {
            Use-KvLock stored -NoWait { Set-KvKey stored/version $version } -WarningAction Stop
        }
        Get-KvLock stored | Should -BeNullOrEmpty
    }

    It 'never lead an election' {
        Add-Data chief 3
        { Get-KvElection chief -WarningAction Stop -ErrorAction Stop } | Should -Throw -ErrorId 'KvElectionNotFound*'
        $candidacy = Enter-KvElection chief anna -NoWait
        (Get-KvElection chief).Value | Should -Be anna
        (Watch-KvElection chief -First 1).Value | Should -Be anna
        Exit-KvElection $candidacy
    }

    It 'hide no holder and no turn when they fill the reads, with <_> holders' -Tag Extended -ForEach 1, 2 {
        $limit, $name = $_, "filled$_"
        $held = foreach ($at in 1..$limit) {
            Add-Data "$name/before$at" 1100
            Lock-KvResource $name -MaxHolders $limit -NoWait
        }
        Add-Data "$name/after" 3
        { Lock-KvResource $name -MaxHolders $limit -NoWait } | Should -Throw "*'$name' is held by*"
        $waiter = Start-SpecJob { Lock-KvResource $using:name -MaxHolders $using:limit -Connection $using:other }
        Wait-Spec { @(Get-KvLock $name).Count -gt $limit }
        $waiter.State | Should -Be Running
        $held | Unlock-KvResource
        Receive-SpecJob $waiter | Unlock-KvResource
    }
}

Describe 'A key with a lease that is not a claim' {
    BeforeAll {
        Set-KvKey billing/2027-01-03 done -TimeToLive 7d
        $blocked = "*'billing' is blocked by the key 'billing/2027-01-03', which is not a claim*"
    }

    It 'is named in one warning and in the error: <_>' -ForEach @(
        { Lock-KvResource billing -NoWait -ErrorAction Continue }
        { Lock-KvResource billing -NoWait -MaxHolders 2 -ErrorAction Continue }
        { Enter-KvElection billing -NoWait -ErrorAction Continue }
        { Get-KvElection billing -ErrorAction Continue }
    ) {
        $output = & $_ 2>&1 3>&1
        $output | ForEach-Object { $_.GetType().Name } | Should -Be WarningRecord, ErrorRecord
        $output | Should -BeLike $blocked
    }

    It 'is listed, but not as the holder' {
        $row = Get-KvLock billing -WarningVariable warned -WarningAction SilentlyContinue
        $row.Key, $row.IsClaim, $row.IsHolder | Should -Be billing/2027-01-03, $false, $false
        "$warned" | Should -BeLike $blocked
    }

    It 'is named in a timeout, and blocks an election until it is deleted' -Tag Extended {
        { Enter-KvElection billing -TimeoutSec 3 -WarningAction Ignore } | Should -Throw "*not won in time. $blocked"
        $watch = Start-SpecJob { Watch-KvElection billing -First 1 -Connection $using:other }
        $waiter = Start-SpecJob { Enter-KvElection billing anna -Connection $using:other }
        Wait-Spec { $watch.Warning.Count -and $waiter.Warning.Count }
        Remove-KvKey billing/2027-01-03
        (Receive-SpecJob $watch 3>$null).Value | Should -Be anna
        Exit-KvElection (Receive-SpecJob $waiter 3>$null)
    }
}

Describe 'An election' {
    It 'is lost with the key of its leader' {
        $candidacy = Enter-KvElection boss anna
        $candidacy.IsLeader | Should -BeTrue
        Remove-KvKey $candidacy.LeaderKey
        $candidacy.IsLeader | Should -BeFalse
        { $candidacy | Exit-KvElection } | Should-FailOnce KvLeaseLost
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
