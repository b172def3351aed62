# Tests that a script does not run without its lock, and that no lock outlives its script.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $connection = Connect-SpecCluster
    $module = (Get-Module Kv).Path
}

Describe 'A lock that another client holds' -Tag Extended {
    BeforeAll { $rival = Lock-KvResource busy -NoWait }

    AfterAll { $rival | Unlock-KvResource }

    It 'leads to catch: <_>' -ForEach @(
        { Lock-KvResource busy -NoWait }
        { Enter-KvElection busy -NoWait }
        { Use-KvLock busy { 'deployed' } -NoWait }
    ) {
        $ErrorActionPreference = 'Continue'
        $output = try { & $_; 'deployed' } catch [Kv.PowerShell.Errors.KvBusyException] { $_.FullyQualifiedErrorId }
        $output | Should -BeLike 'KvTimeout,*'
        (Get-KvKey busy/*).Key | Should -Be $rival.LockKey
    }

    It 'is reported as busy after a wait' -Tag Extended {
        $lease = New-KvLease 600
        $failure = { Lock-KvResource busy -TimeoutSec 1 -LeaseId $lease } | Should -Throw -PassThru
        $failure.Exception | Should -BeOfType Kv.PowerShell.Errors.KvBusyException
    }

    It 'ends a script that has no error handling' {
        Invoke-Script { $null = Connect-KvCluster spec; Lock-KvResource busy -NoWait; 'deployed' } | Should -Be KvTimeout
    }

    It 'ends a script after an invalid argument: <_>' -ForEach @(
        'Lock-KvResource busy -Owner $env:UNSET -TimeToLive 30m', 'Lock-KvResource $env:UNSET', 'Lock-KvResource "$env:UNSET"'
        'Lock-KvResource busy -Owner a -TimeToLive $env:UNSET', 'Lock-KvResource busy -TimeToLive soon', 'Lock-KvResource busy -MaxHolders $unset'
        'Lock-KvResource busy -TimeoutSec $unset', 'Lock-KvResource busy -LeaseId $unset', 'Lock-KvResource busy -Connection $unset'
        'Lock-KvResource busy -Connection unknown', 'Enter-KvElection $env:UNSET', 'Use-KvLock $env:UNSET { }'
    ) {
        Invoke-Script "`$null = Connect-KvCluster spec; $_ -NoWait; 'deployed'" | Should -Be KvArgumentInvalid
    }

    It 'returns nothing to a function that is called with -ErrorAction' {
        function Get-Lock { [CmdletBinding()] param() Lock-KvResource busy -NoWait }
        Get-Lock -ErrorAction SilentlyContinue | Should -BeNullOrEmpty
    }

    It 'returns nothing with -ErrorAction <_>' -ForEach SilentlyContinue, Ignore, Continue {
        Lock-KvResource busy -NoWait -ErrorAction $_ 2>$null | Should -BeNullOrEmpty
    }
}

Describe 'A script block with a lock' -Tag Extended {
    It 'has the variables, streams and errors of any other' {
        $outer = 'visible'
        Use-KvLock same { $outer; $null; , (1, 2); Write-Warning $_.Name } 3>&1 | ForEach-Object { "$_" } |
            Should -Be visible, '', '1 2', same
        Use-KvLock same { 1; 2 } | Select-Object -First 1 | Should -Be 1
        { Use-KvLock same { throw 'broken' } } | Should -Throw broken
        Test-KvKey same/* | Should -BeFalse
    }

    It 'stops, and runs its finally block: <_>' -ForEach @(
        { Start-Sleep 600 }
        { while ($true) { } }
        { while ($true) { 'output' } }
        { Use-KvLock inner { Wait-KvKey never } }
    ) {
        $work, $steps = $_, [Collections.Generic.List[string]]::new()
        {
            Use-KvLock lost {
                try { Remove-KvKey $_.LockKey; & $work; $steps.Add('continued') }
                catch { $steps.Add('caught') }
                finally { 'output'; $steps.Add((Write-Output cleaned)) }
            } | ForEach-Object { Start-Sleep -Milliseconds 5 }
        } | Should -Throw -ErrorId 'KvLeaseLost,*'
        $steps | Should -Be cleaned
    }

    It 'stops without its caller: <_>' -ForEach @(
        '1 | ForEach-Object { Use-KvLock lost $flood } | ForEach-Object { Start-Sleep -Milliseconds 5 }'
        'function Start-Work { Use-KvLock lost $flood }; Start-Work | ForEach-Object { Start-Sleep -Milliseconds 5 }'
        '$null = Use-KvLock lost $flood'
    ) {
        $flood = '$flood = { Remove-KvKey $_.LockKey; while ($true) { 1 } }'
        Invoke-Script "`$null = Connect-KvCluster spec; $flood; try { $_ } catch { 'caught' }; 'next'" | Should -Be caught, next
    }

    It 'completes a finally block that is running, and stops after it' {
        $steps = [Collections.Generic.List[string]]::new()
        {
            Use-KvLock late {
                try { }
                finally {
                    Remove-KvKey $_.LockKey
                    # The cmdlet installs this handler when it notices the loss.
                    Wait-Spec { $ExecutionContext.InvokeCommand.PreCommandLookupAction }
                    $steps.Add('cleaned')
                }
                Set-KvKey deployed late
            }
        } | Should -Throw -ErrorId 'KvLeaseLost,*'
        $steps | Should -Be cleaned
        Test-KvKey deployed | Should -BeFalse
    }

    It 'ends its program and the children of that' -Tag Linux {
        $ids = [Collections.Generic.List[int]]::new()
        {
            Use-KvLock program { sh -c 'sleep 600 & echo $$ $!; wait' } |
                ForEach-Object { $ids.AddRange([int[]] -split $_); Remove-KvKey (Get-KvKey program/*).Key }
        } | Should -Throw -ErrorId 'KvLeaseLost,*'
        $ids | Should -HaveCount 2
        Wait-Spec { -not (Get-Process -Id $ids -ErrorAction Ignore | Where-Object Path) }
    }

    It 'also stops with a lease' {
        { Use-KvLease 600 { $_ | Remove-KvLease; Start-Sleep 600 } } | Should -Throw -ErrorId 'KvLeaseLost,*'
    }
}

Describe 'The lock of a job' -Tag Extended {
    BeforeAll {
        function Start-LockJob([string] $Script) {
            $setup = "Import-Module '$module'; `$PSDefaultParameterValues['*-Kv*:Connection'] = `$args[0]"
            Start-ThreadJob ([scriptblock]::Create("$setup; $Script")) -ArgumentList $connection
        }
    }

    It 'causes a warning at its loss with -StopOnLoss:$false, while the block still runs' {
        $job = Start-LockJob { Use-KvLock warned { Remove-KvKey $_.LockKey; Wait-KvKey never } -StopOnLoss:$false }
        try { Wait-Spec { $job.Warning.Count -gt 0 } } finally { $job | Stop-Job }
        $job.Warning[0].Message | Should -BeLike "The lock 'warned' was lost*"
        $job | Remove-Job
    }

    It 'is released after: <_>' -ForEach @(
        { $lock = Lock-KvResource left -TimeToLive 600; $lock.IsHeld; throw 'broken' }
        { $leader = Enter-KvElection left -TimeToLive 600; $leader.IsLeader; throw 'broken' }
        { $lock = Lock-KvResource left -TimeToLive 600; $lock.IsHeld }
        { $lock = Lock-KvResource left -TimeToLive 600; $lock.IsHeld; Write-Error broken }
    ) {
        $job = Start-LockJob $_ | Wait-Job
        $job.Output | Should -BeTrue
        $job | Remove-Job
        Wait-Spec { -not (Test-KvKey left/*) }
    }

    It 'stays with the caller to which the job returns it' {
        $job = Start-LockJob { Lock-KvResource returned; $null = Lock-KvResource dropped }
        $lock = $job | Receive-Job -Wait -AutoRemoveJob
        Wait-Spec { -not (Test-KvKey dropped/*) }
        $lock.IsHeld | Should -BeTrue
        $lock | Unlock-KvResource
    }

    It 'goes to the next parallel iteration after one has failed' -Tag Core {
        $ErrorActionPreference = 'Continue'
        1, 2 | ForEach-Object -ThrottleLimit 1 -Parallel {
            Import-Module $using:module
            (Lock-KvResource turns -TimeoutSec 120 -Connection $using:connection).IsHeld
            throw 'broken'
        } 2>$null | Should -Be $true, $true
    }
}
