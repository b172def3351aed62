<#
.SYNOPSIS
Installs kvnode as a Windows service or, on Linux, as a systemd service.
.DESCRIPTION
Copies kvnode and kvctl, adds their folder to the Path, creates a configuration file if there is none, registers the
service and starts it. Run it again to update the programs; configuration and data are kept.
.PARAMETER From
The directory with kvnode. By default, artifacts/kvnode, or the directory of an unpacked archive.
.PARAMETER Config
A configuration file that replaces the installed one, or a machine's folder with kvnode.yaml and kv.key.
.PARAMETER ClusterKeyFile
The key from kvnode cluster-key. It is copied next to the configuration.
.PARAMETER Join
The hosts of the cluster that the node joins.
.PARAMETER HostName
The name or address at which others reach this machine.
.PARAMETER Name
The name of the Windows service. Each service has its own folders and account.
.PARAMETER NoStart
Does not start the service.
.PARAMETER Uninstall
Removes the program and the service, but keeps configuration and data.
.PARAMETER PassThru
On Windows, also returns the paths of the program and the configuration file.
.EXAMPLE
./scripts/install-service.ps1 -Config ./n1.yaml
#>
[CmdletBinding(SupportsShouldProcess, ConfirmImpact = 'Medium')]
param(
    [string] $From,
    [string] $Config,
    [ValidatePattern('^[^\\/:*?"<>|%;]+$')]
    [string] $Name = 'kvnode',
    [switch] $NoStart,
    [switch] $Uninstall,
    [switch] $PassThru,
    [string] $ClusterKeyFile,
    [ValidatePattern('^[\[\]A-Za-z0-9._:,-]+$')]
    [string[]] $Join,
    [ValidatePattern('^[\[\]A-Za-z0-9._:-]+$')]
    [string] $HostName
)
Set-StrictMode -Version 3
$ErrorActionPreference = 'Stop'

if ($env:OS -ne 'Windows_NT') {
    $arguments = @(
        if ($From) { '--from', $From }
        if ($Config) { '--config', $Config }
        if ($ClusterKeyFile) { '--cluster-key-file', $ClusterKeyFile }
        if ($Join) { '--join', ($Join -join ',') }
        if ($HostName) { '--host', $HostName }
        if ($NoStart) { '--no-start' }
        if ($Uninstall) { '--uninstall' }
    )
    if ($PSCmdlet.ShouldProcess('kvnode.service', $(if ($Uninstall) { 'Uninstall' } else { 'Install' }))) {
        & (Join-Path $PSScriptRoot 'install-service.sh') @arguments
        if ($LASTEXITCODE -ne 0) { throw "install-service.sh failed with exit code $LASTEXITCODE" }
    }
    return
}

$services = 'HKLM:\SYSTEM\CurrentControlSet\Services'

# The first service uses the folder kvnode, whatever its name, and keeps it when it is reinstalled.
function Get-FolderName {
    $first = Join-Path $env:ProgramData 'kvnode'
    $owner = if (Test-Path -LiteralPath "$first/service-name") { [System.IO.File]::ReadAllText("$first/service-name") }
    if ($owner -eq $Name -or -not ($owner -or (Test-Path -LiteralPath "$first-$Name"))) { 'kvnode' } else { "kvnode-$Name" }
}

$folderName = Get-FolderName
$program = Join-Path $env:ProgramFiles $folderName
$data = Join-Path $env:ProgramData $folderName
$settings = Join-Path $data 'kvnode.yaml'
$service = Get-Service -Name $Name -ErrorAction SilentlyContinue

# Passes a command line unchanged, because versions of PowerShell treat quotes in arguments differently.
function Invoke-Tool([string] $Tool, [string] $Line) {
    $PSNativeCommandArgumentPassing = 'Legacy'
    $env:_KV_ARGUMENTS = $Line
    $output = & $Tool --% %_KV_ARGUMENTS%
    $env:_KV_ARGUMENTS = $null
    if ($LASTEXITCODE -ne 0) { throw "$Tool $Line failed with exit code ${LASTEXITCODE}: $output" }
}

# Every user can create folders and files in ProgramData, and their owner can always regain access.
function Assert-Owner([string] $Path) {
    $acl = Get-Acl -LiteralPath $Path
    # SY is the system, and BA the group of administrators.
    if ($acl.Sddl -cnotmatch '^O:(SY|BA)' -and $acl.Owner -ne "$env:USERDOMAIN\$env:USERNAME") {
        throw "$Path belongs to $($acl.Owner). Delete it, or check its content and permissions and run: takeown /A /F `"$Path`""
    }
}

# A stopped service may still be exiting, and a virus scanner may have its files open.
function Invoke-WithRetry([scriptblock] $Change) {
    foreach ($attempt in 1..60) {
        try { return & $Change }
        catch [System.IO.IOException], [System.UnauthorizedAccessException] { Start-Sleep -Milliseconds 500 }
    }
    & $Change
}

# Returns the client port for a new configuration; the peer port is the next one. Stopped services also keep their ports.
function Find-Port {
    if ($folderName -eq 'kvnode') { return 2379 }
    $taken = @(Get-Content (Join-Path $env:ProgramData 'kvnode*/kvnode.yaml') -ErrorAction SilentlyContinue) +
        [System.Net.NetworkInformation.IPGlobalProperties]::GetIPGlobalProperties().GetActiveTcpListeners()
    $port = 2389
    while ($taken -match ":($port|$($port + 1))\b") { $port += 10 }
    $port
}

# Adds the folder of the programs to the Path of all users, or removes it. Keeps variables such as %SystemRoot% in the Path.
function Update-Path([switch] $Remove) {
    $key = Get-Item 'HKLM:\SYSTEM\CurrentControlSet\Control\Session Manager\Environment'
    $folders = @($key.GetValue('Path', '', 'DoNotExpandEnvironmentNames') -split ';' | Where-Object { $_ -and $_ -ne $program })
    if (-not $Remove) { $folders += $program }
    Set-ItemProperty $key.PSPath Path ($folders -join ';') -Type ExpandString
    # Also notifies running programs of the change.
    [Environment]::SetEnvironmentVariable('kvnode-path', $null, 'Machine')
}

# Returns the program in a folder that starts the node. A platform-independent one needs dotnet, which the folder may include.
function Get-Launcher([string] $Folder) {
    @(@('kvnode.exe', 'dotnet/dotnet.exe' | ForEach-Object { Join-Path $Folder $_ } | Where-Object { Test-Path -LiteralPath $_ }) + 'dotnet')[0]
}

function Invoke-Node([string] $Line) {
    $folder = Convert-Path -LiteralPath $From
    $launcher = Get-Launcher $folder
    Invoke-Tool $launcher $(if ($launcher -like '*kvnode.exe') { $Line } else { "`"$(Join-Path $folder 'kvnode.dll')`" $Line" })
}

function Get-DataSetting([string] $File) {
    $pattern = '(?m)^data-dir: *["'']?(.*?)["'']?( +#.*)?\s*$'
    if ([System.IO.File]::ReadAllText($File) -match $pattern) { $Matches[1] }
}

if ($Uninstall) {
    if ($PSCmdlet.ShouldProcess($Name, 'Uninstall')) {
        if ($service) {
            Stop-Service -Name $Name -Force
            Invoke-Tool sc.exe "delete `"$Name`""
        }
        if (Test-Path -LiteralPath $program) { Invoke-WithRetry { Remove-Item -LiteralPath $program -Recurse -Force } }
        Update-Path -Remove
        Write-Output "$Name is uninstalled; $data is kept"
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
if ($Config -and (Test-Path -LiteralPath $Config -PathType Container)) {
    if (-not $ClusterKeyFile) { $ClusterKeyFile = Join-Path $Config 'kv.key' }
    $Config = Join-Path $Config 'kvnode.yaml'
}
$Config, $ClusterKeyFile | Where-Object { $_ -and -not (Test-Path -LiteralPath $_ -PathType Leaf) } | ForEach-Object { throw "There is no file $_." }
$base = if ($Config) { Convert-Path -LiteralPath $Config } else { $settings }
$isEdited = $ClusterKeyFile -or $Join -or $HostName
if ($isEdited -and -not (Test-Path -LiteralPath $base) -and -not ($ClusterKeyFile -and $Join)) {
    throw 'A new installation needs both -ClusterKeyFile and -Join, or a configuration.'
}
if (-not $PSCmdlet.ShouldProcess($Name, 'Install')) { return }

# The settings are edited first, so that an invalid file stops the script before it has changed anything.
if ($isEdited) {
    $temporary = [System.IO.Path]::GetTempFileName()
    try {
        if (Test-Path -LiteralPath $base) { [System.IO.File]::WriteAllBytes($temporary, [System.IO.File]::ReadAllBytes($base)) }
        else { [System.IO.File]::WriteAllText($temporary, '# Every flag in kvnode --help is a valid key here.') }
        # An existing member may have its data in the default folder. With data in System32, kvnode refuses to start.
        $hasData = (Get-DataSetting $temporary) -or (Test-Path "$data/*.kv", "$env:SystemRoot/System32/*.kv" | Where-Object { $_ })
        $changes = @(
            if ($HostName) { "host=$HostName" }
            if ($Join) { "join=$($Join -join ',')" }
            if ($ClusterKeyFile) { 'cluster-key-file=kv.key' }
            if ($ClusterKeyFile -and -not $hasData) { 'data-dir=data' }
        )
        Invoke-Node ('edit-config "{0}" --set "{1}"' -f $temporary, ($changes -join '" --set "'))
        $edited = [System.IO.File]::ReadAllBytes($temporary)
    }
    finally { Remove-Item -LiteralPath $temporary }
}
if ($ClusterKeyFile) {
    # This also rejects an invalid key before it replaces the installed one.
    $temporary = [System.IO.Path]::GetTempFileName()
    try {
        Invoke-Node ('cluster-key ca "{0}" --ca-file "{1}"' -f (Convert-Path -LiteralPath $ClusterKeyFile), $temporary)
        $keyFiles = @{ 'kv.key' = [System.IO.File]::ReadAllBytes((Convert-Path -LiteralPath $ClusterKeyFile)); 'ca.crt' = [System.IO.File]::ReadAllBytes($temporary) }
    }
    finally { Remove-Item -LiteralPath $temporary }
}
New-Item -ItemType Directory -Force -Path $program, $data | Out-Null
if (-not $service) { $data, $settings, "$data/kv.key" | Where-Object { Test-Path -LiteralPath $_ } | ForEach-Object { Assert-Owner $_ } }
# All users can read ProgramData by default; restrict this directory to the system and administrators.
Invoke-Tool icacls.exe "`"$data`" /inheritance:r /grant:r *S-1-5-18:(OI)(CI)F *S-1-5-32-544:(OI)(CI)F"
[System.IO.File]::WriteAllText("$data/service-name", $Name)
# The whole folder is replaced, so no old file stays, and a restart that Windows has queued after a failure finds no mix of releases.
$previous = Get-Launcher $program
"$program.new", "$program.old" | Where-Object { Test-Path -LiteralPath $_ } | ForEach-Object { Remove-Item -LiteralPath $_ -Recurse -Force }
$null = [System.IO.Directory]::CreateDirectory("$program.new")
Get-ChildItem -LiteralPath $From | Copy-Item -Destination "$program.new" -Recurse -Force
try {
    Invoke-WithRetry {
        if ($service) { Stop-Service -Name $Name -Force }
        [System.IO.Directory]::Move($program, "$program.old")
    }
    Invoke-WithRetry { [System.IO.Directory]::Move("$program.new", $program) }
}
catch {
    if (-not (Test-Path -LiteralPath $program)) { [System.IO.Directory]::Move("$program.old", $program) }
    if ($service -and -not $NoStart) { Start-Service -Name $Name }
    throw "$program cannot be replaced. Close the programs and shells that use this folder, and run the command again. $_"
}
Remove-Item -LiteralPath "$program.old" -Recurse -Force -ErrorAction SilentlyContinue
# Runbooks for etcd work unchanged. If its own client is installed, that comes first in the Path.
if (Test-Path -LiteralPath "$program/kvctl.exe") { Copy-Item -LiteralPath "$program/kvctl.exe" -Destination "$program/etcdctl.exe" -Force }
Update-Path
if ($ClusterKeyFile) {
    foreach ($file in $keyFiles.Keys) { [System.IO.File]::WriteAllBytes("$data/$file", $keyFiles[$file]) }
}
if ($isEdited) {
    [System.IO.File]::WriteAllBytes($settings, $edited)
}
elseif ($Config) {
    Copy-Item -LiteralPath $Config -Destination $settings -Force
}
elseif (-not (Test-Path -LiteralPath $settings)) {
    $port = Find-Port
    # Windows PowerShell would use the system's code page.
    [System.IO.File]::WriteAllText($settings, @"
# A single node that accepts only connections from this machine. Every flag in kvnode --help is a valid key here.
name: default
data-dir: $($data.Replace('\', '/'))/data
log-outputs: $($data.Replace('\', '/'))/kvnode.log
enable-log-rotation: true
log-rotation-config-json: '{"maxsize":100,"maxbackups":5}'
listen-client-urls: http://127.0.0.1:$port
advertise-client-urls: http://127.0.0.1:$port
listen-peer-urls: http://127.0.0.1:$($port + 1)
initial-advertise-peer-urls: http://127.0.0.1:$($port + 1)
initial-cluster: default=http://127.0.0.1:$($port + 1)
"@)
    # Data of an earlier installation keeps its history.
    if (-not (Test-Path -LiteralPath "$data/data/member")) {
        [System.IO.File]::AppendAllText($settings, @'

# auto keeps 1 to 30 days of history, depending on its size. You can also set a duration; 0 keeps all.
auto-compaction-retention: auto
quota-auto-clear: true
'@)
    }
}
$launcher = Get-Launcher $program
$binary = if ($launcher -like '*kvnode.exe') { '"{0}" --config-file "{1}"' -f $launcher, $settings }
else { '"{0}" "{1}" --config-file "{2}"' -f (Get-Command $launcher).Source, (Join-Path $program 'kvnode.dll'), $settings }
if ($service) {
    # A queued restart may have read the old settings.
    Stop-Service -Name $Name -Force
    if ($launcher -ne $previous) { Invoke-Tool sc.exe ('config "{0}" binPath= "{1}"' -f $Name, $binary.Replace('"', '\"')) }
}
else {
    $title = if ($Name -eq 'kvnode' -and $folderName -eq 'kvnode') { 'Kv node' } else { "Kv node ($Name)" }
    # New-Service cannot select an account that has no password.
    Invoke-Tool sc.exe ('create "{0}" binPath= "{1}" DisplayName= "{2}" start= auto obj= "NT SERVICE\{0}"' -f $Name, $binary.Replace('"', '\"'), $title)
    Set-Service -Name $Name -Description 'A replicated key-value store with the protocols of etcd.'
    # Restarts a failed node after five seconds. A member that was removed from its cluster exits successfully and stays stopped.
    Invoke-Tool sc.exe "failure `"$Name`" reset= 3600 actions= restart/5000/restart/5000/restart/5000"
}
# A failed start also counts as a failure. Wine lacks this command.
$output = & sc.exe failureflag $Name 1
if ($LASTEXITCODE -ne 0) { Write-Warning "Windows will not retry a failed start of ${Name}: sc.exe failureflag failed. $output" }
# The permissions below name the service's SID. Under another account, such as a gMSA, the process has that SID only with this type.
$output = & sc.exe sidtype $Name unrestricted
if ($LASTEXITCODE -ne 0) { Write-Warning "$Name can read its folders only as NT SERVICE\${Name}: sc.exe sidtype failed. $output" }
# The account exists only once the service does.
Invoke-Tool icacls.exe "`"$data`" /grant `"NT SERVICE\${Name}:(OI)(CI)M`""
$directory = Get-DataSetting $settings
if ($directory -match '^([A-Za-z]:[\\/]|[\\/][^\\/])') {
    # A path without a drive is on that of the configuration.
    if ($directory[1] -ne ':') { $directory = [System.IO.Path]::GetPathRoot($data) + $directory.Substring(1) }
    $directory = [System.IO.Path]::GetFullPath($directory).TrimEnd('\')
    if (-not $directory.StartsWith((Join-Path $data '')) -and -not (Test-Path -LiteralPath $directory)) {
        $null = [System.IO.Directory]::CreateDirectory($directory)
        Invoke-Tool icacls.exe "`"$directory`" /inheritance:r /grant:r *S-1-5-18:(OI)(CI)F *S-1-5-32-544:(OI)(CI)F `"NT SERVICE\${Name}:(OI)(CI)M`""
    }
}
# Event Viewer needs a message file. This one is part of Windows, and shows the text of any event.
Invoke-Tool reg.exe ('add {0}\EventLog\Application\kvnode /f /v EventMessageFile /t REG_EXPAND_SZ /d "{1}"' -f
    $services.Replace(':', ''), "$env:SystemRoot\Microsoft.NET\Framework\v4.0.30319\EventLogMessages.dll")
if (-not $NoStart) {
    try { Start-Service -Name $Name }
    catch { throw "The service $Name is installed, but did not start. For the reason, run: Get-WinEvent -ProviderName kvnode -MaxEvents 1 | Format-List`n$_" }
}
Write-Output "installed $program, the service $Name and $settings"
if ($PassThru) { @{ Program = Join-Path $program 'kvnode.exe'; Configuration = $settings } }
