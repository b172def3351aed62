# Runs one step of Install-KvCluster, Update-KvCluster or Uninstall-KvCluster on a Linux or Windows machine, between the steps Open
# and Close. The cmdlets make all decisions. Secrets are byte arrays inside of tables, which logs and transcripts do not show.
param([string] $Step, [hashtable] $With)
$ErrorActionPreference = 'Stop'
$ProgressPreference = 'SilentlyContinue'
$ConfirmPreference = 'None'
$WhatIfPreference = $false
Set-StrictMode -Off

$onWindows = $env:OS -eq 'Windows_NT'
if ($onWindows) {
    $programs, $settings, $state = "$env:ProgramFiles\kvnode", "$env:ProgramData\kvnode", "$env:ProgramData\kvnode"
    $exe, $lockFile = '.exe', "$programs.lock"
}
else {
    $programs, $settings, $state = '/usr/local/lib/kvnode', '/etc/kvnode', '/var/lib/kvnode'
    $exe, $lockFile = '', '/run/kvnode-setup.lock'
}
# Programs may not be allowed to run from the folder for temporary files.
$stage = "$programs.stage"

function Start-Program([string[]] $Words) {
    $start = [Diagnostics.ProcessStartInfo]::new($Words[0], ($Words[1..$Words.Count] -replace '.* .*', '"$0"') -join ' ')
    $start.UseShellExecute = $false
    $start.RedirectStandardInput = $start.RedirectStandardOutput = $start.RedirectStandardError = $true
    $start.StandardOutputEncoding = $start.StandardErrorEncoding = [Text.Encoding]::UTF8
    $process = [Diagnostics.Process]::Start($start)
    @{ Process = $process; Output = $process.StandardOutput.ReadToEndAsync(); Errors = $process.StandardError.ReadToEndAsync() }
}

function Receive-Program([hashtable] $Run, [int[]] $Success = 0) {
    $Run.Process.WaitForExit()
    if ($Run.Process.ExitCode -notin $Success) {
        throw "$([IO.Path]::GetFileName($Run.Process.StartInfo.FileName)) exited with code $($Run.Process.ExitCode): $($Run.Errors.Result.Trim())"
    }
    $Run.Output.Result -split '\r?\n' -ne ''
}

function Find-Program([string] $Name) { @(Get-Command $Name -CommandType Application -ErrorAction Ignore)[0].Source }

function Invoke-Program([string] $Name) {
    $path = Find-Program $Name
    if (-not $path) { throw "$Name is not in the PATH" }
    Receive-Program (Start-Program (@($path) + $args))
}

function Start-Node {
    $folder = if ([IO.Directory]::Exists("$stage/programs")) { "$stage/programs" } else { $programs }
    $command = if ([IO.File]::Exists("$folder/kvnode$exe")) { "$folder/kvnode$exe" } else { (Find-Program dotnet), "$folder/kvnode.dll" }
    Start-Program (@($command) + $args)
}

function Read-Bytes([string] $Path) { if ([IO.File]::Exists($Path)) { , [IO.File]::ReadAllBytes($Path) } }

function Read-Lines([string] $Path) { if ([IO.File]::Exists($Path)) { [IO.File]::ReadAllLines($Path) } }

function Get-Hash([string] $Path) { (Get-FileHash -LiteralPath $Path).Hash }

function Remove-Path([string] $Path) { if (Test-Path -LiteralPath $Path) { Remove-Item -LiteralPath $Path -Recurse -Force } }

function New-Stage {
    if ($KvSetup.HasStage) { return }
    Remove-Path $stage
    $null = [IO.Directory]::CreateDirectory($stage)
    $KvSetup.HasStage = $true
    $null = if ($onWindows) { Invoke-Program icacls.exe $stage /inheritance:r /grant:r '*S-1-5-18:(OI)(CI)F' '*S-1-5-32-544:(OI)(CI)F' }
    else { Invoke-Program chmod 700 $stage }
}

function Write-Stage([hashtable] $Files) {
    New-Stage
    foreach ($name in $Files.Keys) {
        $null = [IO.Directory]::CreateDirectory([IO.Path]::GetDirectoryName("$stage/$name"))
        [IO.File]::WriteAllBytes("$stage/$name", $Files[$name])
    }
}

# A service that is starting counts as Running, and one that waits for a restart as Stopped.
function Get-ServiceState {
    if ($onWindows) {
        $service = Get-Service kvnode -ErrorAction Ignore
        if (-not $service) { 'None' } elseif ($service.Status -in 'Running', 'StartPending') { 'Running' } else { 'Stopped' }
        return
    }
    $unit = @(Invoke-Program systemctl show kvnode.service '--property=LoadState,SubState,Job')
    if ($unit -contains 'LoadState=not-found') { 'None' }
    elseif ($unit -match '^(SubState=(running|start)|Job=[1-9])') { 'Running' }
    else { 'Stopped' }
}

# Returns the free bytes of the disk on which a folder is or will be.
function Get-FreeSpace([string] $Path) {
    while (-not [IO.Directory]::Exists($Path)) { $Path = [IO.Path]::GetDirectoryName($Path) }
    [IO.DriveInfo]::new($Path).AvailableFreeSpace
}

function Stop-Listeners {
    foreach ($listener in $KvSetup.Listeners) { $listener.Stop() }
    $KvSetup.Listeners = @()
}

function Step-Open {
    Step-Close
    if ($onWindows) {
        $user = [Security.Principal.WindowsPrincipal] [Security.Principal.WindowsIdentity]::GetCurrent()
        if (-not $user.IsInRole([Security.Principal.WindowsBuiltInRole]::Administrator)) {
            throw 'the session has no administrator rights. Create it as an administrator'
        }
    }
    elseif (-not [IO.Directory]::Exists('/run/systemd/system')) { throw 'systemd is not running. Use Linux with systemd, or Windows' }
    elseif ((Invoke-Program id -u) -ne '0') { throw 'the session does not run as root. Create it with -UserName root' }

    try { $global:KvSetup = @{ Lock = [IO.FileStream]::new($lockFile, 'OpenOrCreate', 'Write', 'None', 1, [IO.FileOptions]::DeleteOnClose); Listeners = @() } }
    catch [IO.IOException] { throw "another session is changing this machine ($lockFile is locked). Wait for it, and pass each machine only once" }

    $service = Get-ServiceState
    # Every user can create this folder on Windows, and its key would be copied to the other machines.
    if ($onWindows -and $service -eq 'None' -and [IO.Directory]::Exists($settings)) {
        $acl = Get-Acl -LiteralPath $settings
        if ($acl.Sddl -cnotmatch '^O:(SY|BA)' -and $acl.Owner -ne $user.Identity.Name) { throw "$settings belongs to $($acl.Owner). Delete it" }
    }
    @{ Service = $service; Folder = $settings; Settings = Read-Bytes "$settings/kvnode.yaml" }
}

function Step-Inspect {
    $data = [IO.Path]::Combine($state, $With.DataDirectory)
    $log = [IO.Path]::Combine($data, $With.LogDirectory)
    $files = @{}
    if ([IO.Directory]::Exists($programs)) {
        foreach ($file in [IO.Directory]::GetFiles($programs, '*', 'AllDirectories')) {
            $files[$file.Substring($programs.Length + 1).Replace('\', '/')] = Get-Hash $file
        }
    }
    $package, $settingsHash = Read-Lines "$settings/installed"
    @{
        System = if ($onWindows) { "win-$env:PROCESSOR_ARCHITECTURE" -replace 'AMD64', 'x64' } else { "linux-$([Runtime.InteropServices.RuntimeInformation]::OSArchitecture)" }
        # The service cannot read home directories.
        Runtimes = @(if (Find-Program dotnet) { Invoke-Program dotnet --list-runtimes }) -notmatch '\[(/root/|/home/|.:\\Users\\)'
        Key = Read-Bytes "$settings/kv.key"
        Members = @(Read-Lines "$settings/members")
        Package = $package
        IsEdited = $package -and [IO.File]::Exists("$settings/kvnode.yaml") -and $settingsHash -ne (Get-Hash "$settings/kvnode.yaml")
        Files = $files
        DataDirectory = $data
        HasData = [IO.Directory]::Exists($log) -and [IO.Directory]::GetFiles($log, '*.wal').Count
        DataSpace = Get-FreeSpace $data
        ProgramSpace = Get-FreeSpace $programs
    }
}

function Step-Clock { @{ Ticks = (Get-Date).ToUniversalTime().Ticks } }

# Listens on the free ports in place of the node, and returns the others.
function Step-Listen {
    $used = @([Net.NetworkInformation.IPGlobalProperties]::GetIPGlobalProperties().GetActiveTcpListeners().Port)
    foreach ($port in $With.Ports) {
        if ($port -in $used -or $With.IsRunning) { continue }
        $KvSetup.Listeners += [Net.Sockets.TcpListener]::Create($port)
        $KvSetup.Listeners[-1].Start()
    }
    @{ Used = $used }
}

function Step-Reach {
    $failures = foreach ($url in [uri[]] $With.Urls) {
        $socket = [Net.Sockets.Socket]::new([Net.Sockets.SocketType]::Stream, [Net.Sockets.ProtocolType]::Tcp)
        try {
            $attempt = $socket.BeginConnect($url.DnsSafeHost, $url.Port, $null, $null)
            if (-not $attempt.AsyncWaitHandle.WaitOne($With.Milliseconds)) { throw 'no response' }
            $socket.EndConnect($attempt)
        }
        catch { "$($url.Authority) ($($_.Exception.GetBaseException().Message))" }
        finally { $socket.Dispose() }
    }
    @{ Failures = @($failures) }
}

# Asks the machine's own member whether it is ready. The request has no secret, so any certificate will do.
function Step-Probe {
    $url = [uri] $With.Url
    $socket = [Net.Sockets.Socket]::new([Net.Sockets.SocketType]::Stream, [Net.Sockets.ProtocolType]::Tcp)
    try {
        $socket.ReceiveTimeout = $With.Milliseconds
        $socket.Connect($url.DnsSafeHost, $url.Port)
        $stream = [Net.Security.SslStream]::new([Net.Sockets.NetworkStream]::new($socket), $false, { $true })
        $stream.AuthenticateAsClient($url.DnsSafeHost, $null, [Security.Authentication.SslProtocols]::None, $false)
        $request = [Text.Encoding]::ASCII.GetBytes("GET /readyz HTTP/1.1`r`nHost: $($url.Authority)`r`n`r`n")
        $stream.Write($request, 0, $request.Length)
        @{ Response = [string] [IO.StreamReader]::new($stream).ReadLine() }
    }
    catch { @{ Response = $_.Exception.GetBaseException().Message } }
    finally { $socket.Dispose() }
}

function Step-StopListening { Stop-Listeners }

function Step-Receive {
    New-Stage
    $file = [IO.File]::Open("$stage/programs.zip", 'Append')
    try { $file.Write($With.Part, 0, $With.Part.Length) } finally { $file.Dispose() }
}

function Step-Unpack {
    Add-Type -AssemblyName System.IO.Compression.FileSystem
    [IO.Compression.ZipFile]::ExtractToDirectory("$stage/programs.zip", "$stage/programs")
    foreach ($name in $With.Files.Keys) {
        $path = "$stage/programs/$name"
        if (-not [IO.File]::Exists($path)) { Write-Stage @{ "programs/$name" = Read-Bytes "$programs/$name" } }
        if ((Get-Hash $path) -ne $With.Files[$name]) { throw "$name changed while it was copied. Run the command again" }
        if (-not $onWindows -and $name -notlike '*.*') { Invoke-Program chmod 755 $path }
    }
    try { $null = Receive-Program (Start-Node --version) }
    catch { throw "the programs do not run here. Select others with -NodePath. $_" }
}

function Step-NewKey {
    $null = Receive-Program (Start-Node cluster-key "$stage/kv.key")
    @{ Key = Read-Bytes "$stage/kv.key" }
}

function Step-Configure {
    Write-Stage $With.Files
    # A running node changes its data, so the check gets an empty directory.
    [IO.File]::AppendAllText("$stage/settings/check.yaml", "data-dir: '$stage/data'`n")
    @{ Findings = @(Receive-Program (Start-Node check --config "$stage/settings/check.yaml") -Success 0, 1) }
}

function Step-Install {
    Write-Stage $With.Installer
    Remove-Path "$settings/installed"
    if ($onWindows) { $null = & "$stage/service/install-service.ps1" -From "$stage/programs" -Config "$stage/settings" -NoStart }
    else {
        # A node loads parts of its program as late as during its shutdown.
        if ((Get-ServiceState) -ne 'None') { Invoke-Program systemctl stop kvnode.service }
        $null = Invoke-Program bash "$stage/service/install-service.sh" --from "$stage/programs" --config "$stage/settings" --no-start
    }
    [IO.File]::WriteAllLines("$settings/installed", [string[]] ($With.Package, (Get-Hash "$settings/kvnode.yaml")))
    # In the same step, so that a lost connection is unlikely to leave the member stopped.
    Step-Start
}

function Step-Start {
    if (-not $onWindows) { return Invoke-Program systemctl restart --no-block kvnode.service }
    try { Start-Service kvnode }
    catch { throw 'the service did not start. For the reason, run there: Get-WinEvent -ProviderName kvnode -MaxEvents 1 | Format-List' }
}

# Returns at once, so that the cmdlet can watch the services. The step Status reports a failure.
function Step-Init {
    $KvSetup.Init = Start-Node init --cluster-key-file "$settings/kv.key" --timeout $With.Timeout $With.Hosts
    $pipe = $KvSetup.Init.Process.StandardInput.BaseStream
    $pipe.Write($With.Line, 0, $With.Line.Length)
    $pipe.Dispose()
}

function Step-Status {
    if ($KvSetup.Init.Process.HasExited) { $null = Receive-Program $KvSetup.Init }
    @{ Service = Get-ServiceState }
}

function Step-Log {
    $lines = if ($onWindows) { Get-Content -LiteralPath "$settings/kvnode.log" -Tail 8 -Encoding UTF8 -ErrorAction Ignore }
    else { Invoke-Program journalctl --unit=kvnode.service --lines=8 --output=cat --no-pager }
    @{ Text = $lines -join "`n" }
}

function Step-Login {
    New-Stage
    $runs = (Start-Node cluster-key ca "$settings/kv.key" --ca-file "$stage/trusted.crt"),
        (Start-Node cluster-key client "$settings/kv.key" --user root --days 1 --pfx --out "$stage/root.crt")
    foreach ($run in $runs) { $null = Receive-Program $run }
    @{ Authorities = Read-Bytes "$stage/trusted.crt"; Certificate = Read-Bytes "$stage/root.pfx" }
}

function Step-Record { [IO.File]::WriteAllLines("$settings/members", [string[]] $With.Members) }

function Step-Uninstall {
    Write-Stage $With.Installer
    $null = if ($onWindows) { & "$stage/service/install-service.ps1" -Uninstall }
    else { Invoke-Program bash "$stage/service/install-service.sh" --uninstall }
}

function Step-RemoveData {
    $data = [IO.Path]::GetFullPath($With.DataDirectory)
    if ($data -ne [IO.Path]::Combine($state, 'data') -and [IO.Directory]::Exists("$data/member")) {
        throw "the data is not in the default folder. Delete $data, and run the command again"
    }
    # The folder itself may be a mount point. The settings go last, because they name the cluster for a repeated run.
    if ([IO.Directory]::Exists("$state/data")) { Get-ChildItem -LiteralPath "$state/data" -Force | Remove-Item -Recurse -Force }
    foreach ($name in 'kv.key', 'ca.crt', 'members', 'installed', 'kvnode.yaml') { Remove-Path "$settings/$name" }
}

function Step-Close {
    if (-not $KvSetup) { return }
    try {
        Stop-Listeners
        if ($KvSetup.Init) {
            Stop-Process -InputObject $KvSetup.Init.Process -Force -ErrorAction Ignore
            $KvSetup.Init.Process.WaitForExit()
        }
        if ($KvSetup.HasStage) { Remove-Path $stage }
    }
    finally {
        $KvSetup.Lock.Dispose()
        Remove-Variable KvSetup -Scope Global
    }
}

& "Step-$Step"
