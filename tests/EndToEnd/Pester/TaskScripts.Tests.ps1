# Tests how Invoke-KvTask starts, observes and stops a script or a program.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $connection = Connect-SpecCluster
    # One recent occurrence, after which no other becomes due during the tests.
    $daily = [datetime]::UtcNow.AddMinutes(-2).ToString('m H') + ' * * *'
    $connect = "`$null = Connect-KvCluster $($connection.Endpoint[0]); `$daily = '$daily'; Set-Location '$TestDrive'"
    Set-Content $TestDrive/Ops.psm1 @'
function Copy-Report { [CmdletBinding()] param() Copy-Item ./missing.csv ./report.csv; 'continued' }
function Invoke-Nightly($Name, $Block) { Invoke-KvTask $Name -Schedule $daily $Block }
'@

    function New-Program([string] $Name, [string[]] $Line) {
        Set-Content "$TestDrive/$Name" (@('#!/bin/sh') + $Line)
        chmod +x "$TestDrive/$Name"
    }
}

Describe 'An error' -Tag Extended {
    It 'fails the run <Place>' -ForEach @(
        @{ Name = 'function'; Place = 'in the function of a module'; Call = 'Invoke-KvTask function -Schedule $daily { Copy-Report }' }
        @{ Name = 'passed'; Place = 'in a block that a module passes on'; Call = 'Invoke-Nightly passed { Copy-Item ./missing.csv x; "continued" }' }
        @{ Name = 'closure'; Place = 'in a closure'; Call = 'Invoke-KvTask closure -Schedule $daily { Copy-Item ./missing.csv x; "continued" }.GetNewClosure()' }
    ) {
        $output = Invoke-Script "$connect; Import-Module ./Ops.psm1; & { `$ErrorActionPreference = 'Continue'; try { $Call } catch { }; `"`$ErrorActionPreference `$global:ErrorActionPreference`" }"
        $output | Should -Be 'Continue Continue'
        (Get-KvTaskRun $Name).Outcome | Should -Be Failed
    }

    It 'of a later command of the pipeline does not fail the run' {
        Invoke-Script "$connect; Invoke-KvTask piped -Schedule `$daily { 1; 2 } | ForEach-Object { if (`$_ -eq 1) { Write-Error one -ErrorId Later } elseif (`$_ -eq 2) { 2 } }" |
            Should -Be 2, Later
        (Get-KvTaskRun piped).Outcome | Should -Be Succeeded
    }

    It 'is kept with its script and line' {
        Set-Content $TestDrive/billing.ps1 '$printer = $null', 'throw "no printer"'
        { Invoke-KvTask lines -Schedule $daily { & "$TestDrive/billing.ps1" } } | Should -Throw 'no printer'
        "$(Get-KvTaskRun lines -Output)" | Should -Match '(?s)no printer.*billing\.ps1: line 2'
    }
}

Describe 'The run' -Tag Extended {
    It 'is $_ in <Kind>' -ForEach @(
        @{ Kind = 'a closure'; Call = 'Invoke-KvTask run-closure -Schedule $daily { $_.Attempt }.GetNewClosure()' }
        @{ Kind = 'a block that a module passes on'; Call = 'Invoke-Nightly run-passed { $_.Attempt }' }
    ) {
        Invoke-Script "$connect; Import-Module ./Ops.psm1; 'item' | ForEach-Object { ($Call)[0]; `$_ }" | Should -Be 1, item
    }
}

Describe 'A program' -Tag Extended, Unix {
    It 'that fails before another one fails the run where PowerShell reports it' {
        New-Program dump.sh 'exit 3'
        $call = { Invoke-KvTask first -Schedule $daily { & "$TestDrive/dump.sh"; sh -c 'exit 0' } }
        if ($PSVersionTable.PSVersion -ge [version] '7.4') {
            $call | Should -Throw '*dump.sh*3*$PSNativeCommandUseErrorActionPreference = $false*' -ErrorId 'KvTaskFailed*'
            (Get-KvTaskRun first).Outcome | Should -Be Failed
        }
        else { (& $call).Status | Should -Be Ran }
    }

    It 'may report success with a nonzero code if its script follows the advice' {
        Set-Content $TestDrive/mirror.ps1 '$PSNativeCommandUseErrorActionPreference = $false', 'sh -c "exit 1"', 'exit 0'
        (Invoke-KvTask mirror -Schedule $daily { & "$TestDrive/mirror.ps1" }).Status | Should -Be Ran
    }

    It 'may write to a redirected standard error' {
        (Invoke-KvTask chatty -Schedule $daily { $null = sh -c 'echo note >&2' 2>&1 }).Status | Should -Be Ran
    }

    It 'whose line on standard error has become an error, as in Windows PowerShell, gets advice' {
        { Invoke-KvTask desktop -Schedule $daily { throw (sh -c 'echo note >&2' 2>&1) } } |
            Should -Throw "*note*'Continue'*" -ErrorId 'KvTaskFailed*'
    }

    It 'has its error output kept and passed on, also next to a service' -Tag Extended {
        New-Program service.sh 'while kill -0 $1 2>/dev/null; do sleep 0.1; done', 'for n in 1 2 3; do echo $n >&2; sleep 0.1; done'
        New-Program noisy.sh './service.sh $PPID &', 'echo "disk full" >&2', 'exit 2'
        $lines = Invoke-Shell "Import-Module '$((Get-Module Kv).Path)'; $connect; try { Invoke-KvTask noisy -Schedule `$daily { ./noisy.sh } } catch { }; sh -c 'echo after >&2'" 2>&1
        $lines | ForEach-Object { "$_" } | Should -Be 'disk full', after, 1, 2, 3
        "$(Get-KvTaskRun noisy -Output)" | Should -Match '^disk full'
    }

    It 'is killed at the time limit, which fails the run' -Tag Extended, Linux {
        New-Program slow.sh "sleep 600 & echo `$! > '$TestDrive/slow.pid'", 'wait'
        { Invoke-KvTask slow -Schedule $daily -TimeLimit 5 { & "$TestDrive/slow.sh"; Set-KvKey late yes } } |
            Should -Throw '*time limit*' -ErrorId 'KvTaskFailed*'
        Wait-Spec { -not (Get-Process -Id (Get-Content $TestDrive/slow.pid) -ErrorAction Ignore | Where-Object Path) }
        Test-KvKey late | Should -BeFalse
        (Get-KvTaskRun slow).Outcome | Should -Be Failed
    }
}

Describe 'Invoke-KvTask -FilePath' -Tag Extended {
    It 'passes the arguments and the run to a script' {
        Set-Content $TestDrive/report.ps1 'param($First, $Second) "$First|$Second|$($_.Attempt)"'
        (Invoke-KvTask script -Schedule $daily -FilePath $TestDrive/report.ps1 -ArgumentList 'a b', 2)[0] | Should -Be 'a b|2|1'
    }

    It 'passes the arguments and the run to a program, and reports its exit code' -Tag Unix {
        New-Program report.sh 'echo "$1|$2|$KV_TASK_NAME"', 'exit $2'
        (Invoke-KvTask program -Schedule $daily -FilePath $TestDrive/report.sh -ArgumentList 'a b', 0)[0] | Should -Be 'a b|0|program'
        $env:KV_TASK_NAME | Should -BeNullOrEmpty
        { Invoke-KvTask code -Schedule $daily -FilePath $TestDrive/report.sh -ArgumentList a, 127 } | Should -Throw '*exit code was 127*'
        (Get-KvTaskRun code).Outcome | Should -Be Failed
    }

    It 'passes a wildcard to a program as it is' -Tag Unix {
        New-Program first.sh 'echo "$1"'
        (Invoke-KvTask wildcard -Schedule $daily -FilePath $TestDrive/first.sh -ArgumentList '/*')[0] | Should -BeExactly '/*'
    }

    It 'reports a missing file before the task is due' {
        { Invoke-KvTask early -Schedule '0 0 29 2 +MON' -FilePath $TestDrive/typo.ps1 } | Should -Throw '*typo.ps1*not found*'
        { Invoke-KvTask early -Schedule $daily -FilePath $TestDrive/typo.ps1 -WhatIf } | Should -Throw '*typo.ps1*not found*'
    }

    It 'gives the attempt back for <File>' -ForEach @(
        @{ File = 'missing.ps1'; Text = $null; Reason = 'not found' }
        @{ File = 'syntax.ps1'; Text = 'if ('; Reason = 'syntax error in line 1' }
        @{ File = 'version.ps1'; Text = '#Requires -Version 99.0'; Reason = '99.0' }
        @{ File = 'document.txt'; Text = 'text'; Reason = 'not an executable file' }
    ) {
        if ($Text) { Set-Content "$TestDrive/$File" $Text }
        { Invoke-KvTask $File -Schedule $daily -FilePath "$TestDrive/$File" } | Should -Throw "*cannot start on this machine*$Reason*"
        (Invoke-KvTask $File -Schedule $daily { $_.Attempt })[0] | Should -Be 1
    }

    It 'gives the attempt back for a missing interpreter' -Tag Unix {
        Set-Content $TestDrive/foreign.sh '#!/missing/sh'
        chmod +x $TestDrive/foreign.sh
        { Invoke-KvTask foreign -Schedule $daily -FilePath $TestDrive/foreign.sh } | Should -Throw '*cannot start on this machine*'
        (Invoke-KvTask foreign -Schedule $daily { $_.Attempt })[0] | Should -Be 1
    }

    It 'uses up the attempt if the script has started and lacks another file' {
        Set-Content $TestDrive/outer.ps1 './absent.ps1'
        { Invoke-KvTask outer -Schedule $daily -FilePath $TestDrive/outer.ps1 } | Should -Throw '*absent.ps1*'
        (Invoke-KvTask outer -Schedule $daily { throw 'ran twice' }).Status | Should -Be NoAttemptsLeft
    }
}
