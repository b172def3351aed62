<#
.SYNOPSIS
Installs kvnode as a Windows service or, on Linux, as a systemd service.
.DESCRIPTION
Copies kvnode and kvctl, adds their folder to the Path, creates a configuration file if there is none, registers the
service and starts it. Run it again to update the programs; configuration and data are kept.
.PARAMETER From
The directory with kvnode. By default, artifacts/kvnode, or the directory of an unpacked archive.
.PARAMETER Config
A configuration file that replaces the installed one.
.PARAMETER Name
The name of the Windows service.
.PARAMETER NoStart
Does not start the service.
.PARAMETER Uninstall
Removes the program and the service, but keeps configuration and data.
.EXAMPLE
./scripts/install-service.ps1 -Config ./n1.yaml
#>
[CmdletBinding(SupportsShouldProcess, ConfirmImpact = 'Medium')]
param(
    [string] $From,
    [string] $Config,
    [string] $Name = 'kvnode',
    [switch] $NoStart,
    [switch] $Uninstall
)
Set-StrictMode -Version 3
$ErrorActionPreference = 'Stop'

if ($env:OS -ne 'Windows_NT') {
    $arguments = @(
        if ($From) { '--from', $From }
        if ($Config) { '--config', $Config }
        if ($NoStart) { '--no-start' }
        if ($Uninstall) { '--uninstall' }
    )
    if ($PSCmdlet.ShouldProcess('kvnode.service', $(if ($Uninstall) { 'Uninstall' } else { 'Install' }))) {
        & (Join-Path $PSScriptRoot 'install-service.sh') @arguments
        if ($LASTEXITCODE -ne 0) { throw "install-service.sh failed with exit code $LASTEXITCODE" }
    }
    return
}

$program = Join-Path $env:ProgramFiles 'kvnode'
$data = Join-Path $env:ProgramData 'kvnode'
$settings = Join-Path $data 'kvnode.yaml'
$service = Get-Service -Name $Name -ErrorAction SilentlyContinue

# Adds the folder of the programs to the Path of all users, or removes it. Keeps variables such as %SystemRoot% in the Path.
function Update-Path([switch] $Remove) {
    $key = Get-Item 'HKLM:\SYSTEM\CurrentControlSet\Control\Session Manager\Environment'
    $folders = @($key.GetValue('Path', '', 'DoNotExpandEnvironmentNames') -split ';' | Where-Object { $_ -and $_ -ne $program })
    if (-not $Remove) { $folders += $program }
    Set-ItemProperty $key.PSPath Path ($folders -join ';') -Type ExpandString
    # Also notifies running programs of the change.
    [Environment]::SetEnvironmentVariable('kvnode-path', $null, 'Machine')
}

if ($Uninstall) {
    if ($PSCmdlet.ShouldProcess($Name, 'Uninstall')) {
        if ($service) {
            Stop-Service -Name $Name -Force
            & sc.exe delete $Name | Out-Null
        }
        Remove-Item -LiteralPath $program -Recurse -Force -ErrorAction SilentlyContinue
        Update-Path -Remove
        Write-Output "kvnode is uninstalled; $data is kept"
    }
    return
}

if (-not $From) {
    $From = Join-Path $PSScriptRoot '../artifacts/kvnode'
    if (-not (Test-Path -LiteralPath (Join-Path $From 'kvnode.exe'))) { $From = $PSScriptRoot }
}
if (-not ('kvnode.exe', 'kvnode.dll' | Where-Object { Test-Path -LiteralPath (Join-Path $From $_) })) {
    throw "There is no kvnode.exe in $From. Build it with scripts/build.ps1, or specify -From."
}
if (-not $PSCmdlet.ShouldProcess($Name, 'Install')) { return }

if ($service) { Stop-Service -Name $Name -Force }
New-Item -ItemType Directory -Force -Path $program, $data | Out-Null
# All users can read ProgramData by default; restrict this directory to the system and administrators.
& icacls.exe $data /inheritance:r /grant:r '*S-1-5-18:(OI)(CI)F' '*S-1-5-32-544:(OI)(CI)F' | Out-Null
Copy-Item -Path (Join-Path $From '*') -Destination $program -Recurse -Force
# Runbooks for etcd work unchanged. If its own client is installed, that comes first in the Path.
Copy-Item -LiteralPath (Join-Path $program 'kvctl.exe') -Destination (Join-Path $program 'etcdctl.exe') -Force
Update-Path
if ($Config) {
    Copy-Item -LiteralPath $Config -Destination $settings -Force
}
elseif (-not (Test-Path -LiteralPath $settings)) {
    # Windows PowerShell would use the system's code page.
    [System.IO.File]::WriteAllText($settings, @"
# A single node that accepts only connections from this machine. Every flag in kvnode --help is a valid key here.
name: default
data-dir: $($data.Replace('\', '/'))/data
log-outputs: $($data.Replace('\', '/'))/kvnode.log
enable-log-rotation: true
log-rotation-config-json: '{"maxsize":100,"maxbackups":5}'
listen-client-urls: http://127.0.0.1:2379
advertise-client-urls: http://127.0.0.1:2379
listen-peer-urls: http://127.0.0.1:2380
initial-advertise-peer-urls: http://127.0.0.1:2380
initial-cluster: default=http://127.0.0.1:2380
"@)
}
if (-not $service) {
    $binary = '"{0}" --config-file "{1}"' -f (Join-Path $program 'kvnode.exe'), $settings
    if (-not (Test-Path -LiteralPath (Join-Path $program 'kvnode.exe'))) {
        # The program in the module's package is platform-independent and runs with dotnet.
        $binary = '"{0}" "{1}" --config-file "{2}"' -f (Get-Command dotnet).Source, (Join-Path $program 'kvnode.dll'), $settings
    }
    New-Service -Name $Name -BinaryPathName $binary -DisplayName 'Kv node' -StartupType Automatic `
        -Description 'A replicated key-value store with the protocols of etcd.' | Out-Null
    # Restarts a failed node after five seconds. A member that was removed from its cluster exits successfully and stays stopped.
    & sc.exe failure $Name reset= 3600 actions= restart/5000/restart/5000/restart/5000 | Out-Null
}
if (-not $NoStart) { Start-Service -Name $Name }
Write-Output "installed $program, the service $Name and $settings"
