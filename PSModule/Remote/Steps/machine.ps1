# Runs one step of a deployment cmdlet on a Linux or Windows machine, between the steps Open and Close. MachineSession.cs appends the
# other files and a call of Invoke-Step. Secrets are byte arrays inside of tables, which logs and transcripts do not show.
param([string] $Step, [hashtable] $With)
$ErrorActionPreference = 'Stop'
# Many commands of Windows are functions of a module, which do not see the preference variables of this script.
$PSDefaultParameterValues = @{ '*:ErrorAction' = 'Stop' }
$ProgressPreference = 'SilentlyContinue'
$ConfirmPreference = 'None'
$WhatIfPreference = $false
Set-StrictMode -Off

$onWindows = $env:OS -eq 'Windows_NT'
if ($onWindows) {
    $programs, $settings, $state = "$env:ProgramFiles\kvnode", "$env:ProgramData\kvnode", "$env:ProgramData\kvnode"
    $exe, $lockFile, $work = '.exe', "$programs.lock", $programs
}
else {
    $programs, $settings, $state = '/usr/local/bin/kvnode.d', '/etc/kvnode', '/var/lib/kvnode'
    $exe, $lockFile, $work = '', '/run/kvnode-setup.lock', '/usr/local/lib/kvnode'
}
# Programs may not be allowed to run from the folder for temporary files.
$stage = "$work.stage"
$job = "$work.update"
$backupUnit = '/etc/systemd/system/kvnode.service.d/kvnode-backup.conf'
$source = $MyInvocation.MyCommand.ScriptBlock.ToString()

function Start-Program([string[]] $Words, [hashtable] $Variables = @{}) {
    $quoted = $Words[1..$Words.Count] -replace '(\\*)"', '$1$1\"' -replace '(?s)^(.*\s.*?|)(\\*)\z', '"$1$2$2"'
    $start = [Diagnostics.ProcessStartInfo]::new($Words[0], $quoted -join ' ')
    $start.UseShellExecute = $false
    foreach ($name in $Variables.Keys) { $start.EnvironmentVariables[$name] = $Variables[$name] }
    $start.RedirectStandardInput = $start.RedirectStandardOutput = $start.RedirectStandardError = $true
    $start.StandardOutputEncoding = $start.StandardErrorEncoding = [Text.Encoding]::UTF8
    $process = [Diagnostics.Process]::Start($start)
    @{ Process = $process; Output = $process.StandardOutput.ReadToEndAsync(); Errors = $process.StandardError.ReadToEndAsync() }
}

function Send-Input([hashtable] $Run, [byte[]] $Bytes) {
    $pipe = $Run.Process.StandardInput.BaseStream
    $pipe.Write($Bytes, 0, $Bytes.Length)
    $pipe.Dispose()
}

function Receive-Program([hashtable] $Run, [int[]] $Success = 0) {
    $Run.Process.WaitForExit()
    if ($Run.Process.ExitCode -notin $Success) {
        throw "$([IO.Path]::GetFileName($Run.Process.StartInfo.FileName)) exited with code $($Run.Process.ExitCode): $($Run.Errors.Result.Trim())"
    }
    $Run.Output.Result -split '\r?\n' -ne ''
}

# Returns all output of a program, and a problem if it has failed.
function Get-Outcome([string[]] $Lines, [int] $Code) {
    $text = @($Lines) -notlike '{*' -join ' '
    @{ Lines = @($Lines); Problem = if ($Code) { if ($text) { $text } else { "it timed out or crashed (code $Code)" } } }
}

function Receive-Outcome([hashtable] $Run) {
    $Run.Process.WaitForExit()
    Get-Outcome (($Run.Output.Result, $Run.Errors.Result) -split '\r?\n' -ne '') $Run.Process.ExitCode
}

function Find-Program([string] $Name) { @(Get-Command $Name -CommandType Application -ErrorAction Ignore)[0].Source }

function Invoke-Program([string] $Name) {
    $path = Find-Program $Name
    if (-not $path) { throw "$Name is not in the PATH" }
    Receive-Program (Start-Program (@($path) + $args))
}

function Get-NodeCommand([string] $Folder) {
    if ([IO.File]::Exists("$Folder/kvnode$exe")) { return "$Folder/kvnode$exe" }
    if ([IO.File]::Exists("$Folder/dotnet/dotnet$exe")) { "$Folder/dotnet/dotnet$exe" } else { Find-Program dotnet }
    "$Folder/kvnode.dll"
}

function Get-NodeFolder { if ([IO.Directory]::Exists("$stage/programs")) { "$stage/programs" } else { $programs } }

function Start-Node { Start-Program (@(Get-NodeCommand (Get-NodeFolder)) + $args) }

# A repair brings other programs if the machine's own are missing or damaged.
function Start-Tool {
    $folder = if ([IO.Directory]::Exists("$stage/tools")) { "$stage/tools" } else { $programs }
    Start-Program (@(Get-NodeCommand $folder) + $args)
}

function Get-NodeVersion([string] $Folder) { @(Receive-Program (Start-Program (@(Get-NodeCommand $Folder) + '--version')))[0] }

# If PowerShell is installed as a .NET tool, its process is dotnet.
function Get-ShellCommand {
    if ($PSVersionTable.PSEdition -eq 'Desktop') { return "$PSHOME\powershell.exe" }
    $process = (Get-Process -Id $PID).Path
    if ([IO.Path]::GetFileName($process) -eq "dotnet$exe") { $process, "$PSHOME/pwsh.dll" } else { "$PSHOME/pwsh$exe" }
}

function Read-Bytes([string] $Path) { if ([IO.File]::Exists($Path)) { , [IO.File]::ReadAllBytes($Path) } }

function Read-Lines([string] $Path) { if ([IO.File]::Exists($Path)) { [IO.File]::ReadAllLines($Path) } }

function Get-Hash([string] $Path) { (Get-FileHash -LiteralPath $Path).Hash }

function Remove-Path([string] $Path) { if (Test-Path -LiteralPath $Path) { Remove-Item -LiteralPath $Path -Recurse -Force } }

function New-PrivateFolder([string] $Path) {
    $null = [IO.Directory]::CreateDirectory($Path)
    $null = if ($onWindows) { Invoke-Program icacls.exe $Path /inheritance:r /grant:r '*S-1-5-18:(OI)(CI)F' '*S-1-5-32-544:(OI)(CI)F' }
    else { Invoke-Program chmod 700 $Path }
}

function New-Stage {
    if ($KvSetup.HasStage) { return }
    Remove-Path $stage
    New-PrivateFolder $stage
    $KvSetup.HasStage = $true
}

function Write-Stage([hashtable] $Files) {
    New-Stage
    foreach ($name in $Files.Keys) {
        $null = [IO.Directory]::CreateDirectory([IO.Path]::GetDirectoryName("$stage/$name"))
        [IO.File]::WriteAllBytes("$stage/$name", $Files[$name])
    }
}

# Makes files or names durable. Unlike .NET, the program sync reports a failure on Linux.
function Sync-Path([string[]] $Paths) {
    if (-not $onWindows) { return Invoke-Program sync @Paths }
    foreach ($path in $Paths | Where-Object { [IO.File]::Exists($_) }) {
        $file = [IO.File]::Open($path, 'Open', 'Write', 'ReadWrite')
        try { $file.Flush($true) } finally { $file.Dispose() }
    }
}

# Durably replaces a file that the node may read at any time.
function Write-File([string] $Path, [byte[]] $Bytes, [string] $Owner, [string] $Mode) {
    if (-not $onWindows) { Invoke-Program install "--mode=$Mode" "--owner=$Owner" --group=kvnode /dev/null "$Path.new" }
    [IO.File]::WriteAllBytes("$Path.new", $Bytes)
    Sync-Path "$Path.new"
    if ([IO.File]::Exists($Path)) { [IO.File]::Replace("$Path.new", $Path, [NullString]::Value) } else { [IO.File]::Move("$Path.new", $Path) }
    Sync-Path ([IO.Path]::GetDirectoryName($Path))
}

function Write-Lines([string] $Path, [string[]] $Lines) {
    Write-File $Path ([Text.Encoding]::UTF8.GetBytes(($Lines -join "`n") + "`n")) root 644
}
