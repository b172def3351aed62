# Tests who holds a lock: its description, several holders, and owners.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $connection = Connect-SpecCluster
    $endpoints = $connection.Endpoint -join ','

    # Starts a command in another runspace, and waits until it is in the queue.
    function Start-Waiter([string] $Name, [string] $Arguments) {
        $count = @(Get-KvLock $Name).Count
        $shell = [powershell]::Create([initialsessionstate]::CreateDefault2())
        $import = "Import-Module '$((Get-Module Kv).Path)'"
        $null = $shell.AddScript("$import; `$held = Lock-KvResource $Name $Arguments -Connection `$args[0] -Verbose").AddArgument($connection).BeginInvoke()
        Wait-Spec { @(Get-KvLock $Name).Count -gt $count }
        $shell
    }
}

Describe 'A claim' -Tag Extended {
    It 'names its client, as text' {
        $reason = "a; max=9`n%41$([char] 27)[2J $([char] 0xFC)"
        $lock = Lock-KvResource named -Reason $reason
        $claim = Get-KvLock named
        $claim.Machine, $claim.User, $claim.Reason, $claim.MaxHolders | Should -Be ([Environment]::MachineName), ([Environment]::UserName), $reason, 1
        $claim.Process | Should -BeLike "* $PID"
        $claim.Age | Should -BeOfType timespan
        $failure = { Lock-KvResource named -NoWait } | Should -Throw "*$PID): a; max=9 %41*" -PassThru
        "$failure$($claim | Out-String)$($claim | Format-List | Out-String)" | Should -Not -Match '\x1B\[2J'
        $lock | Unlock-KvResource
    }

    It 'of kvctl can be overridden' -Tag Unix {
        $env:KV_LOCK_USER = 'anna'
        $kvctl = (Get-Command kvctl).Definition
        try { $value = kvctl --endpoints $endpoints lock cli --reason why -- $kvctl --endpoints $endpoints get cli/ --prefix --print-value-only }
        finally { $env:KV_LOCK_USER = $null }
        Set-KvKey cli/copy $value -TimeToLive 600
        (Get-KvLock cli).Client | Should -BeLike 'anna on * (kvctl *): why'
    }

    It 'is shown to a waiting script' -Tag Extended {
        $lock = Lock-KvResource shown -Reason first
        $waiter = Start-Waiter shown
        (Get-KvLock shown).IsHolder | Should -Be $true, $false
        Wait-Spec { $waiter.Streams.Information.Count }
        "$($waiter.Streams.Information[0])" | Should -BeLike "Waiting for 'shown', held by *: first"
        { Lock-KvResource shown -TimeoutSec 2 -LeaseId (New-KvLease 600) } | Should -Throw "*in time. 'shown' is held by *: first."
        $waiter.Dispose()
        $lock | Unlock-KvResource
    }

    It 'is released only after a confirmation, and not its successor' {
        $lease = New-KvLease 600
        $null = Lock-KvResource exact -LeaseId $lease
        $claim = Get-KvLock exact
        Invoke-Script { $null = Connect-KvCluster spec; Get-KvLock exact | Unlock-KvResource } | Should -Not -BeNullOrEmpty
        Get-KvLock exact | Should -HaveCount 1
        $claim | Unlock-KvResource -Confirm:$false
        $again = Lock-KvResource exact -LeaseId $lease
        "$($claim | Unlock-KvResource -Force 3>&1)" | Should -BeLike 'Nothing was released*'
        $again.IsHeld | Should -BeTrue
    }
}

Describe 'A lock with several holders' -Tag Extended {
    It 'refuses the limit <_>' -ForEach 1, 3 {
        $limit, $lock = $_, (Lock-KvResource limited -MaxHolders 2)
        { Lock-KvResource limited -MaxHolders $limit } | Should-FailOnce KvParameterConflict
        { Lock-KvResource limited -MaxHolders $limit -NoWait -LeaseId (New-KvLease 600) } | Should-FailOnce KvParameterConflict
        Wait-Spec { @(Get-KvLock limited).Count -eq 1 }
        $lock | Unlock-KvResource
    }

    It 'is not shared with a client that states no limit' {
        $lock = Lock-KvResource mixed -MaxHolders 3
        $lease = New-KvLease 600
        Set-KvKey ('mixed/{0:x}' -f $lease.LeaseId) '' -LeaseId $lease.LeaseId
        { Lock-KvResource mixed -MaxHolders 3 -NoWait } | Should-FailOnce KvTimeout
        $lock | Unlock-KvResource
        { Lock-KvResource mixed -MaxHolders 3 -NoWait } | Should -Throw '*held by a client with lease*'
    }

    It 'admits waiters in order, and a release wakes only the first two' -Tag Extended {
        $locks = 1..2 | ForEach-Object { Lock-KvResource fair -MaxHolders 2 }
        $waiters = 1..6 | ForEach-Object { Start-Waiter fair "-MaxHolders 2 -Reason $_" }
        $locks[1] | Unlock-KvResource
        Wait-Spec { $waiters[0].InvocationStateInfo.State -eq 'Completed' }
        (Get-KvLock fair | Where-Object IsHolder).Reason | Should -Be $null, 1
        foreach ($next in $waiters[1..5]) {
            $next.InvocationStateInfo.State | Should -Be Running
            (Get-KvLock fair)[0] | Unlock-KvResource -Force
            Wait-Spec { $next.InvocationStateInfo.State -eq 'Completed' }
        }
        $wakes = $waiters | ForEach-Object { @($_.Streams.Verbose -like '*has moved*').Count } | Measure-Object -Maximum
        $wakes.Maximum | Should -BeIn 1, 2
        $waiters.Streams.Error | Should -BeNullOrEmpty
        $waiters.Dispose()
    }
}

Describe 'A lock with an owner' -Tag Extended {
    It 'needs a time' { { Lock-KvResource owned -Owner a } | Should-FailOnce KvParameterConflict }

    It 'waits with a short lease, and then lasts for its time' -Tag Extended {
        $null = Lock-KvResource owned -Owner a -TimeToLive 1h
        $waiter = Start-Waiter owned '-Owner b -TimeToLive 2h'
        (Get-KvLock owned | Get-KvLease).TimeToLive.TotalSeconds | Should -Be 3600, 60
        $null = Lock-KvResource owned -Owner A -TimeToLive 1 -Resume
        Unlock-KvResource owned -Owner a -ErrorAction Ignore
        Wait-Spec { $waiter.InvocationStateInfo.State -eq 'Completed' }
        $waiter.Dispose()
        (Get-KvLock owned | Get-KvLease).TimeToLive.TotalSeconds | Should -Be 7200
        { Lock-KvResource owned -Owner a -TimeToLive 1h -Resume } | Should-FailOnce KvLeaseLost
    }
}
