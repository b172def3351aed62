# Tests the job objects that end programs with their runner, and the error output of a task's program.

BeforeAll {
    . "$PSScriptRoot/../Pester/common.ps1"
    $null = Connect-SpecCluster
    $kvctl = Convert-Path "$PSScriptRoot/../../../artifacts/kvnode/kvctl.exe"
    $endpoint = (Get-KvNode spec-n1).ClientUrl
    $daily = [datetime]::UtcNow.AddMinutes(-2).ToString('m H') + ' * * *'

    # Each program has its own name, by which the tests find its process.
    $names = 'kvservice', 'kvorphan', 'kvworker'
    foreach ($name in $names) {
        Copy-Item "$env:SystemRoot/System32/ping.exe" "$TestDrive/$name.exe"
        Set-Content "$TestDrive/start-$name.cmd" "@start `"`" /b `"%~dp0$name.exe`" -n 600 127.0.0.1 >nul"
    }
    Set-Content $TestDrive/work.cmd '@cmd /c "%~dp0start-kvorphan.cmd"', '@"%~dp0kvworker.exe" -n 600 127.0.0.1 >nul'

    function Get-Program([string[]] $Name) { Get-Process $Name -ErrorAction Ignore }

    function Start-Runner([string[]] $Word) {
        [Diagnostics.Process]::Start($Word[0], ($Word | Select-Object -Skip 1 | ForEach-Object { "`"$_`"" }) -join ' ')
    }

    function Start-Shell([string[]] $Statement) {
        $setup = "$(Get-TimeLimitScript)Import-Module '$((Get-Module Kv).Path)'; `$null = Connect-KvCluster $endpoint"
        Set-Content $TestDrive/runner.ps1 (@($setup, "Set-Location '$TestDrive'") + $Statement)
        Start-Runner (Get-SpecShell "$TestDrive/runner.ps1")
    }

    function Start-Kvctl([string[]] $Word) { Start-Runner (@($kvctl, "--endpoints=$endpoint") + $Word) }
}

Describe 'Programs on Windows' {
    BeforeEach { $runner = $null }

    AfterEach {
        if ($runner -and -not $runner.HasExited) { $runner.Kill() }
        Get-Program $names | Where-Object Path -Like "$(Convert-Path $TestDrive)*" | Stop-Process -Force
        Wait-Spec { -not (Get-Program $names) }
    }

    It 'end when kvctl is killed' {
        $runner = Start-Kvctl lock, killed, --ttl=600, '--', "$TestDrive/work.cmd"
        Wait-Spec { @(Get-Program kvorphan, kvworker).Count -eq 2 }
        $runner.Kill()
        Wait-Spec { -not (Get-Program kvorphan, kvworker) }
    }

    It 'have ended when kvctl reports a lost lock, even without a parent' {
        $runner = Start-Kvctl lock, lost, --ttl=600, '--', "$TestDrive/work.cmd"
        Wait-Spec { @(Get-Program kvorphan, kvworker).Count -eq 2 }
        Get-KvLock lost | Unlock-KvResource -Force
        Wait-Spec { $runner.HasExited }
        $runner.ExitCode | Should -Be 1
        Wait-Spec { -not (Get-Program kvorphan, kvworker) }
    }

    It 'may leave a service running after a task of kvctl' {
        $runner = Start-Kvctl task, run, starter, "--schedule=$daily", '--', "$TestDrive/start-kvservice.cmd"
        Wait-Spec { $runner.HasExited }
        $runner.ExitCode | Should -Be 0
        Get-Program kvservice | Should -HaveCount 1
    }

    It 'end when their shell is killed, unlike the service of an earlier block' {
        $runner = Start-Shell 'Use-KvLock service { ./start-kvservice.cmd }', "Invoke-KvTask killed -Schedule '$daily' { ./work.cmd }"
        Wait-Spec { @(Get-Program $names).Count -eq 3 }
        $runner.Kill()
        Wait-Spec { -not (Get-Program kvorphan, kvworker) }
        Get-Program kvservice | Should -HaveCount 1
    }

    It 'have their error output kept and passed on by <Client>' -ForEach @(
        @{ Client = 'kvctl'; Call = { & $kvctl "--endpoints=$endpoint" task run kvctl "--schedule=$daily" '--' "$TestDrive/noisy.cmd" } }
        @{ Client = 'module'; Call = {
                Invoke-Shell ("Import-Module '$((Get-Module Kv).Path)'; `$null = Connect-KvCluster $endpoint; " +
                    "try { Invoke-KvTask module -Schedule '$daily' -FilePath '$TestDrive/noisy.cmd' } catch { }")
            }
        }
    ) {
        Set-Content $TestDrive/noisy.cmd '@echo disk full>&2', '@exit /b 3'
        $ErrorActionPreference = 'Continue'
        "$(& $Call 2>&1)" | Should -Match 'disk full'
        "$(Get-KvTaskRun $Client -Output)" | Should -Match '^disk full'
    }

    It 'that cannot start leave the attempt to another call' {
        Set-Content $TestDrive/damaged.exe 'MZ'
        $ErrorActionPreference = 'Continue'
        "$(& $kvctl "--endpoints=$endpoint" task run damaged "--schedule=$daily" '--' "$TestDrive/damaged.exe" 2>&1)" |
            Should -Match 'cannot start on this machine'
        (Invoke-KvTask damaged -Schedule $daily { $_.Attempt })[0] | Should -Be 1
    }
}
