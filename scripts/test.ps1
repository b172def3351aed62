#!/usr/bin/env pwsh
# Builds and tests Kv, like test.sh. On Windows and macOS, it omits the tests that need Linux.
[CmdletBinding()]
param([Parameter(ValueFromRemainingArguments)] [string[]] $Tier = @())
if (-not (Get-Command dotnet -ErrorAction Ignore)) { throw 'Install the .NET SDK 11 first: https://dotnet.microsoft.com/download' }
Write-Output 'Building the test runner'
Push-Location -LiteralPath (Split-Path -Parent $PSScriptRoot)
try { dotnet run --project tests/Support/Runner --disable-build-servers '--' @Tier }
finally { Pop-Location }
exit $LASTEXITCODE
