# Installs the module's package from a folder, uses it and removes it, like a user with .NET and PowerShell. Without a folder,
# creates the package first. HOME must be an empty folder.
param([string] $Packages)
$ErrorActionPreference = 'Stop'
if (-not $Packages) {
    & "$PSScriptRoot/../../../../scripts/package-module.ps1"
    $Packages = Convert-Path "$PSScriptRoot/../../../../artifacts/packages"
}
Set-Location $HOME
# The default time limits are too short for a busy machine.
$env:ETCDCTL_DIAL_TIMEOUT = $env:ETCDCTL_COMMAND_TIMEOUT = '1m'

Register-PSResourceRepository local -Uri $Packages -Trusted
Install-PSResource Kv -Repository local
New-KvCluster -Count 1 | Start-KvNode -TimeoutSec 120
$loaded = Get-Item ([Kv.PowerShell.Model.KvKey].Assembly.Location)
if ($loaded.Directory.Parent.Name -ne 'precompiled') { throw "The shell has loaded $loaded, which is not precompiled." }
foreach ($system in 'linux-x64', 'linux-arm64', 'win-x64', 'osx-arm64') { $null = Get-Item "$($loaded.Directory.Parent)/net10-$system/Kv.dll" }
$null = Connect-KvCluster -ConnectionTimeoutSeconds 60 -OperationTimeoutSeconds 120
$null = New-Item -ItemType Directory config
1..3 | ForEach-Object { Set-Content "config/$_" hello }
Sync-KvKey config -Prefix greeting/
Sync-KvKey config -Prefix greeting/
(Get-KvKey greeting/3).Value
# Typed by somebody who knows etcdctl: the module brings kvctl.
kvctl --endpoints (Get-KvNode).ClientUrl put greeting/4 -- -1.0
Remove-KvCluster local -Force -Confirm:$false
Remove-Module Kv
Uninstall-PSResource Kv
Unregister-PSResourceRepository local
Remove-Item config -Recurse

# The older PowerShellGet commands also find it.
Register-PSRepository local -SourceLocation $Packages -InstallationPolicy Trusted
Install-Module Kv -Repository local -Scope CurrentUser
Uninstall-Module Kv
Unregister-PSRepository local
