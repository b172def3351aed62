#!/usr/bin/env pwsh
# Builds Kv and runs the tests that do not depend on Linux: the core, the checkers, the module and, on Windows, tests/EndToEnd/Windows.
# Needs only the .NET SDK. The last line is "N passed, N failed"; reports are in TestResults/portable.
[CmdletBinding()]
param()
$ErrorActionPreference = 'Stop'
$root = Split-Path -Parent $PSScriptRoot
$reports = Join-Path $root TestResults/portable
$total = @{ Passed = 0; Failed = 0 }

# Counts a suite's results from its report. A suite that ended early or ran no tests counts as failed.
function Invoke-Suite([string] $Name, [scriptblock] $Command) {
    Write-Output "== $Name"
    $report = Join-Path $reports "$Name.xml"
    & $Command $report
    $run, $failed = 0, 0
    if (Test-Path -LiteralPath $report) {
        $xml = [xml] [IO.File]::ReadAllText($report)
        $xunit, $pester = $xml.TestRun.ResultSummary.Counters, $xml.'test-results'
        [int] $run, [int] $failed = if ($xunit) { $xunit.executed, $xunit.failed } else { $pester.total, $pester.failures }
    }
    $total.Passed += $run - $failed
    if ($failed -eq 0 -and ($LASTEXITCODE -ne 0 -or $run -eq 0)) {
        Write-Output "FAILED: $Name ended early"
        $failed = 1
    }
    $total.Failed += $failed
}

if (-not (Get-Command dotnet -ErrorAction Ignore)) { throw 'Install the .NET SDK 10 first: https://dotnet.microsoft.com/download' }
if (Test-Path -LiteralPath $reports) { Remove-Item -LiteralPath $reports -Recurse }
$null = [IO.Directory]::CreateDirectory($reports)
Push-Location -LiteralPath $root
try {
    dotnet tool restore --ignore-failed-sources
    if ($LASTEXITCODE -ne 0) { exit $LASTEXITCODE }
    foreach ($project in 'Core.FSharp.Tests', 'Checking.Tests') {
        Invoke-Suite $project { dotnet test "tests/Unit/$project" -c Release --nologo --logger "trx;LogFileName=$args" }
    }
    foreach ($folder in @('Pester'; if ($env:OS -eq 'Windows_NT') { 'Windows' })) {
        Invoke-Suite $folder { dotnet pwsh -NoProfile -File scripts/dev/test-module.ps1 "tests/EndToEnd/$folder" -ResultPath "$args" }
    }
}
finally { Pop-Location }

Write-Output "$($total.Passed) passed, $($total.Failed) failed"
exit [int]($total.Failed -gt 0)
