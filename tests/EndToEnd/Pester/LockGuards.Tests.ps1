# Tests that a holder cannot write after it has lost its lock, and that it learns of the loss when it releases the lock.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
    $other = Get-KvNode spec-n2 | Connect-KvCluster -NoDefault
    $null = New-PSDrive guarded KvStore data/
    Set-Content $TestDrive/data.json '{"a":"late"}'
    function Get-State { "$(Get-KvKey data/* | ForEach-Object { "$($_.Key)=$($_.Value)" })" }
}

AfterAll { Remove-PSDrive guarded }

Describe 'A write inside Use-KvLock' -Tag Extended {
    BeforeEach {
        Remove-KvKey data/* -Force
        Set-KvKey data/a old
        $revision = (Set-KvKey data/a first -PassThru).ModRevision
    }

    It 'works with the lock, and fails after its loss: <_>' -ForEach @(
        { Set-KvKey data/a late }, { Set-KvKey data/b late -IfAbsent }, { Set-KvKey data/a late -Connection $other }
        { 1..200 | Set-KvKey -Key { "data/$_" } }, { Update-KvKey data/a { 'late' } }, { Remove-KvKey data/a }, { Remove-KvKey data/ -Prefix -Force }
        { Copy-KvKey data/a data/b }, { Rename-KvKey data/a data/b }, { Import-KvKey $TestDrive/data.json -Prefix data/ }
        { Sync-KvKey $TestDrive/data.json data/ }, { Restore-KvKey data/a -Revision ($revision - 1) -Confirm:$false }
        { Set-Content guarded:/a late }, { Add-Content guarded:/a late }, { Remove-Item guarded:/a }, { Move-Item guarded:/a guarded:/b }
        { Invoke-KvTransaction -Then (1..128 | ForEach-Object { New-KvOperation Put data/$_ late }) }
        { Invoke-KvTransaction -If (New-KvCompare data/a -Absent) -Then (New-KvOperation Get data/a) -Else (New-KvOperation Put data/a late) }
        { Use-KvLock inner { Set-KvKey data/a late } }
    ) {
        $write = $_
        { Use-KvLock outer -StopOnLoss:$false { Remove-KvKey $_.LockKey; & $write } *> $null } | Should -Throw '*was lost, so nothing was written*'
        Get-State | Should -BeExactly 'data/a=first'
        Use-KvLock outer { & $write } *> $null
        Get-State | Should -Not -Be 'data/a=first'
    }

    It 'fails after the loss in a parallel iteration' -Tag Core {
        $module = (Get-Module Kv).Path
        {
            Use-KvLock outer -StopOnLoss:$false -WarningAction Ignore {
                Remove-KvKey $_.LockKey
                1 | ForEach-Object -Parallel { Import-Module $using:module; Set-KvKey data/a late -Connection $using:other }
            }
        } | Should -Throw '*was lost, so nothing was written*'
        Get-State | Should -BeExactly 'data/a=first'
    }

    It 'fails after the key of the lock was written without its lease' {
        { Use-KvLock overwritten { Set-KvKey $_.LockKey data; Set-KvKey data/a late } } | Should -Throw -ErrorId 'KvLeaseLost,*'
        Get-State | Should -BeExactly 'data/a=first'
    }

    It 'stops the block and the script at once' {
        Invoke-Script { $null = Connect-KvCluster spec; Use-KvLock outer { Remove-KvKey $_.LockKey; Set-KvKey data/a late; 'block' }; 'script' } |
            Should -Be KvLeaseLost
        Get-State | Should -BeExactly 'data/a=first'
    }

    It 'returns the same results and conflicts as without a lock' {
        Use-KvLock outer {
            { Set-KvKey data/a again -IfAbsent } | Should-FailOnce KvConflict
            foreach ($otherwise in (New-KvOperation Get data/a), (New-KvOperation Remove data/a)) {
                $result = Invoke-KvTransaction -If (New-KvCompare data/a -Absent) -Then (New-KvOperation Put data/b 1) -Else $otherwise
                $result.Succeeded, $result.Result[0].Count, ($result.Revision -gt $revision) | Should -Be $false, 1, $true
            }
        }
    }

    It 'has no guard after the block, and completes before the release if the next command has queued it' {
        Use-KvLock outer { 1..300 } | Set-KvKey -Key { "data/$_" } -Batch 100
        Use-KvLock outer { Remove-KvKey $_.LockKey } -ErrorAction Ignore
        Set-KvKey data/b after
        Get-KvKey data/* -CountOnly | Should -Be 302
    }
}

Describe 'Releasing a lock' -Tag Extended {
    It 'fails once if its owner has lost it' {
        $lock = Lock-KvResource owned -Owner run -TimeToLive 1h
        Remove-KvLease $lock.LeaseId
        { Unlock-KvResource owned -Owner RUN } | Should-FailOnce KvLeaseLost
        Unlock-KvResource owned -Owner run *>&1 | Should -BeNullOrEmpty
    }

    It 'fails for the key of a lost lock, and deletes no data' {
        Set-KvKey keyed/version 7
        { Unlock-KvResource -LockKey keyed/1234 } | Should-FailOnce KvLeaseLost
        { Unlock-KvResource -LockKey keyed/version } | Should-FailOnce KvLeaseLost
        Test-KvKey keyed/version | Should -BeTrue
    }

    It 'is quiet after <_>' -ForEach @(
        { }
        { $null | Unlock-KvResource; Unlock-KvResource $null }
        { $null = Lock-KvResource quiet -Owner run -TimeToLive 1h; Unlock-KvResource quiet -Owner run }
        { Lock-KvResource quiet -Owner run -TimeToLive 1h | Unlock-KvResource }
        { Unlock-KvResource -LockKey (Lock-KvResource quiet -Owner run -TimeToLive 1h).LockKey }
        { Use-KvLock quiet { Lock-KvResource quiet -Owner run -TimeToLive 1h -NoWait -ErrorAction Ignore } }
    ) {
        & $_
        Unlock-KvResource quiet -Owner run *>&1 | Should -BeNullOrEmpty
    }

    It 'fails for a lost leadership' {
        $leadership = Enter-KvElection primary
        Remove-KvKey $leadership.LeaderKey
        { $leadership | Exit-KvElection } | Should-FailOnce KvLeaseLost
    }
}
