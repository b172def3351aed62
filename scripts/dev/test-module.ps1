#!/usr/bin/env pwsh
# Runs the module's Pester tests (tests/EndToEnd/Pester) on a shared cluster.
#   dotnet tool restore; DOTNET_ROLL_FORWARD=Major dotnet pwsh scripts/dev/test-module.ps1 [FILE...] [-Tier TIER] [-ResultPath FILE]
# It also runs in PowerShell 7.4 and Windows PowerShell 5.1, for example: artifacts/pwsh74/pwsh scripts/dev/test-module.ps1
# ResultPath is a report file in NUnit 2.5 format. The exit code is 1 if a test failed.
[CmdletBinding(PositionalBinding = $false)]
param(
    [Parameter(ValueFromRemainingArguments)] [string[]] $Path,
    [string] $ResultPath,
    # Selects the specs with the tag Extended or Faults. Standard selects those without these tags.
    [ValidateSet('standard', 'extended', 'faults')] [string] $Tier,
    # For scripts/test.sh, which has built the programs and restored Pester.
    [switch] $NoBuild,
    # For tests/EndToEnd/Remoting, which installs its own clusters.
    [switch] $NoCluster,
    # For tests/EndToEnd/Windows/Wine/run.sh. There is no SDK under Wine.
    [switch] $Wine
)
$ErrorActionPreference = 'Stop'
$root = Convert-Path "$PSScriptRoot/../.."
$harness = "$root/tests/Support/Harness"
# In Windows PowerShell, $PSScriptRoot is empty in the default value of a parameter.
if (-not $Path) { $Path = "$root/tests/EndToEnd/Pester" }
if (-not ($NoBuild -or $Wine)) {
    & "$root/scripts/build.ps1" -Quick
    if ($LASTEXITCODE -ne 0) { exit $LASTEXITCODE }
    dotnet restore $harness -v quiet
}
Import-Module "$root/artifacts/Kv/Kv.psd1"
if ($Wine) { Import-Module "$root/artifacts/Pester/Pester.psd1" }
else { Import-Module "$(dotnet msbuild $harness -getProperty:PkgPester)/tools/Pester.psd1" }

$isDesktop = $PSVersionTable.PSEdition -eq 'Desktop'
if ($isDesktop) {
    # The specs use these variables and thread jobs. PowerShell 7's module for thread jobs also supports Windows PowerShell.
    @{ IsWindows = $true; IsLinux = $false; IsMacOS = $false }.GetEnumerator() | ForEach-Object { Set-Variable $_.Key $_.Value -Scope Global }
    Import-Module "$(dotnet pwsh -NoProfile -Command '$PSHOME')/Modules/Microsoft.PowerShell.ThreadJob/Microsoft.PowerShell.ThreadJob.psd1"
    # As in PowerShell 7, Get-Content and the output of programs are UTF-8.
    $PSDefaultParameterValues['Get-Content:Encoding'] = 'UTF8'
    $global:OutputEncoding = [Console]::OutputEncoding = [Text.UTF8Encoding]::new($false)
}

function Test-Administrator {
    $user = [Security.Principal.WindowsPrincipal] [Security.Principal.WindowsIdentity]::GetCurrent()
    $user.IsInRole([Security.Principal.WindowsBuiltInRole]::Administrator)
}

$configuration = New-PesterConfiguration
$configuration.Run.Path = $Path
$configuration.Run.PassThru = $true
if ($Tier -in 'extended', 'faults') { $configuration.Filter.Tag = $Tier }
$configuration.Filter.ExcludeTag = @(
    if ($Tier -eq 'standard') { 'Extended', 'Faults' }
    if (-not $IsLinux) { 'Linux' }
    if ($IsWindows) { 'Unix' }
    if ($isDesktop) { 'Core' } else { 'Desktop' }
    if ($Wine) { 'NotOnWine' } else { 'OnlyOnWine' }
    if ($IsWindows -and -not $Wine -and -not (Test-Administrator)) { 'Administrator' }
)
if ($ResultPath) {
    $configuration.TestResult.Enabled = $true
    $configuration.TestResult.OutputPath = $ExecutionContext.SessionState.Path.GetUnresolvedProviderPathFromPSPath($ResultPath)
}

# Do not touch the user's own local clusters.
$env:KV_CLUSTER_HOME = Join-Path ([System.IO.Path]::GetTempPath()) "kv-specs-$PID"
# Other suites may run at the same time, so take the ports from their allocator.
$sources = "$harness/Ports.cs", "$harness/Relay.cs"
if ($isDesktop) { Add-Type -Path $sources -ReferencedAssemblies System.Core }
else { Add-Type -Path $sources -CompilerOptions '-langversion:5' }
[Kv.PowerShell.Model.KvNode].Assembly.GetType('Kv.PowerShell.Local.FreePorts').GetProperty('Source').SetValue(
    $null, [Harness.Ports].GetMethod('Free').CreateDelegate([Func[int, int[]]]))
# A busy machine must not cause elections or timeouts, and backups need not wait.
$env:ETCD_ELECTION_TIMEOUT = 10000
$env:ETCDCTL_DIAL_TIMEOUT = $env:ETCDCTL_COMMAND_TIMEOUT = '2m'
$env:ETCD_BACKUP_UPLOAD_INTERVAL = '1s'
. "$harness/timeouts.ps1"
try {
    $nodes = New-KvCluster spec -Count 3
    if (-not $NoCluster) { $nodes | Start-KvNode }
    $result = Invoke-Pester -Configuration $configuration
}
finally {
    Get-KvConnection | Disconnect-KvCluster
    . "$root/tests/EndToEnd/Pester/common.ps1"
    Save-NodeLog spec
    Remove-KvCluster spec -Force -Confirm:$false
    Remove-Item $env:KV_CLUSTER_HOME -Recurse
}

exit [int]($result.Result -ne 'Passed')
