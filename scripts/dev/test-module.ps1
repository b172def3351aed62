#!/usr/bin/env pwsh
# Runs the module's Pester tests (tests/EndToEnd/Pester) on a shared cluster.
#   dotnet tool restore; dotnet pwsh scripts/dev/test-module.ps1 [FILE...] [-Tier standard|extended] [-ResultPath FILE]
# ResultPath is a report file in NUnit 2.5 format. The exit code is 1 if a test failed.
[CmdletBinding(PositionalBinding = $false)]
param(
    [Parameter(ValueFromRemainingArguments)] [string[]] $Path = "$PSScriptRoot/../../tests/EndToEnd/Pester",
    [string] $ResultPath,
    # Only the specs without the tag Extended, or only those with it.
    [ValidateSet('standard', 'extended')] [string] $Tier,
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
if (-not ($NoBuild -or $Wine)) {
    & "$root/scripts/build.ps1" -Quick
    if ($LASTEXITCODE -ne 0) { exit $LASTEXITCODE }
    dotnet restore $harness -v quiet
}
Import-Module "$root/artifacts/Kv/Kv.psd1"
if ($Wine) { Import-Module "$root/artifacts/Pester/Pester.psd1" }
else { Import-Module "$(dotnet msbuild $harness -getProperty:PkgPester)/tools/Pester.psd1" }

$configuration = New-PesterConfiguration
$configuration.Run.Path = $Path
$configuration.Run.PassThru = $true
if ($Tier -eq 'extended') { $configuration.Filter.Tag = 'Extended' }
$configuration.Filter.ExcludeTag = @(
    if ($Tier -eq 'standard') { 'Extended' }
    if (-not $IsLinux) { 'Linux' }
    if ($IsWindows) { 'Unix' }
    if ($Wine) { 'NotOnWine' } else { 'OnlyOnWine' }
    if ($IsWindows -and -not $Wine -and -not [Environment]::IsPrivilegedProcess) { 'Administrator' }
)
if ($ResultPath) {
    $configuration.TestResult.Enabled = $true
    $configuration.TestResult.OutputPath = [System.IO.Path]::GetFullPath($ResultPath, $PWD)
}

# Do not touch the user's own local clusters.
$env:KV_CLUSTER_HOME = Join-Path ([System.IO.Path]::GetTempPath()) "kv-specs-$PID"
# Other suites may run at the same time, so take the ports from their allocator.
Add-Type -Path "$harness/Ports.cs"
[Kv.PowerShell.Model.KvNode].Assembly.GetType('Kv.PowerShell.Local.FreePorts').GetProperty('Source').SetValue(
    $null, [Harness.Ports].GetMethod('Free').CreateDelegate([Func[int, int[]]]))
# A busy machine must not cause elections or timeouts, and backups need not wait.
$env:ETCD_ELECTION_TIMEOUT = 10000
$env:ETCDCTL_DIAL_TIMEOUT = $env:ETCDCTL_COMMAND_TIMEOUT = '2m'
$env:ETCD_BACKUP_UPLOAD_INTERVAL = '1s'
. "$harness/patience.ps1"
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
