# Tests that the programs of a block never continue without their lock.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $connection = Connect-SpecCluster
}

Describe 'A lost lock' -Tag Faults {
    It 'kills the child of a wrapper script' {
        Set-Content $TestDrive/child.ps1 '$PID; Start-Sleep 600'
        $child = (Get-SpecShell "$TestDrive/child.ps1" | ForEach-Object { "`"$_`"" }) -join ' '
        $wrapper = Join-Path $TestDrive wrapper.cmd
        if ($IsWindows) { Set-Content $wrapper "@$child" }
        else { Set-Content $wrapper '#!/bin/sh', $child, 'exit 0'; chmod +x $wrapper }
        $ids = [Collections.Generic.List[int]]::new()
        try {
            { Use-KvLock wrapped -StopOnLoss { & $wrapper } | ForEach-Object { $ids.Add($_); Remove-KvKey (Get-KvKey wrapped/*).Key } } |
                Should -Throw -ErrorId 'KvLeaseLost,*'
            $ids | Should -HaveCount 1
            Wait-Spec { -not (Get-Running $ids) }
        }
        finally { $ids | ForEach-Object { Get-Running $_ } | Stop-Process -Force }
    }

    It 'stops a block whose caller is in a finally block' {
        { try { } finally { Use-KvLock outer -StopOnLoss { Remove-KvKey $_.LockKey; Wait-KvKey never -TimeoutSec 120 } } } |
            Should -Throw -ErrorId 'KvLeaseLost,*'
    }
}

Describe 'The programs of a block' -Tag Faults, Linux {
    It 'may leave a service running: <_>' -ForEach 'Use-KvLock service { work }', '1 | ForEach-Object { Use-KvLock service { work } }' {
        Set-Content $TestDrive/starter.ps1 @(
            "$(Get-TimeLimitScript)Import-Module '$((Get-Module Kv).Path)'"
            "`$null = Connect-KvCluster $($connection.Endpoint[0])"
            "function work { sh -c 'sleep 600 & echo `$! > $TestDrive/service.pid' }"
            $_)
        $shell = [Diagnostics.Process]::Start('env', [string[]] (Get-SpecShell "$TestDrive/starter.ps1"))
        try { Wait-Spec { $shell.HasExited } }
        finally {
            $shell.Kill()
            $service = Get-Running (Get-Content $TestDrive/service.pid)
            $service | Stop-Process -Force
        }

        $service | Should -HaveCount 1
    }

    It 'end with the shell after SIG<Signal>: <Statement>' -ForEach @(
        @{ Signal = 'TERM'; Statement = 'Use-KvLock term -StopOnLoss { try { work; work } finally { work } }' }
        @{ Signal = 'HUP'; Statement = 'Use-KvLease 60 -StopOnLoss { Use-KvLock hup -StopOnLoss { try { } finally { work; work } } }' }
    ) {
        $log = "$TestDrive/$Signal.log"
        Set-Content $TestDrive/holder.ps1 @(
            "$(Get-TimeLimitScript)Import-Module '$((Get-Module Kv).Path)'"
            "`$null = Connect-KvCluster $($connection.Endpoint[0])"
            "function work { sh -c 'sleep 600 & echo `$`$ `$! >> $log; wait' }"
            $Statement)
        # The tests may run with SIGHUP ignored, which the shell would inherit.
        $shell = [Diagnostics.Process]::Start('env', [string[]] (@('--default-signal=HUP') + (Get-SpecShell "$TestDrive/holder.ps1")))
        try {
            Wait-Spec { Get-Content $log -ErrorAction Ignore }
            sh -c "kill -$Signal $($shell.Id)"
            Wait-Spec { $shell.HasExited }
            Wait-Spec { -not (Get-Running (-split (Get-Content $log))) }
            Get-Content $log | Should -HaveCount 1
        }
        finally {
            $shell.Kill()
            if (Test-Path $log) { Get-Running (-split (Get-Content $log)) | Stop-Process -Force }
        }
    }
}
