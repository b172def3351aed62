# Reports the state of the machine.

# Returns the free bytes of the disk on which a folder is or will be.
function Get-FreeSpace([string] $Path) {
    while (-not [IO.Directory]::Exists($Path)) { $Path = [IO.Path]::GetDirectoryName($Path) }
    [IO.DriveInfo]::new($Path).AvailableFreeSpace
}

function Stop-Listeners {
    foreach ($listener in $KvSetup.Listeners) { $listener.Stop() }
    $KvSetup.Listeners = @()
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
    $identityFiles = @{}
    foreach ($file in Get-ChildItem -LiteralPath "$settings/identity" -File -ErrorAction Ignore) { $identityFiles[$file.Name] = [Convert]::ToBase64String((Read-Bytes $file.FullName)) }
    $package, $settingsHash = Read-Lines "$settings/installed"
    @{
        System = if ($onWindows) { "win-$env:PROCESSOR_ARCHITECTURE" -replace 'AMD64', 'x64' } else { "linux-$([Runtime.InteropServices.RuntimeInformation]::OSArchitecture)" }
        # The service cannot read home directories.
        Runtimes = @(if (Find-Program dotnet) { Invoke-Program dotnet --list-runtimes }) -notmatch '\[(/root/|/home/|.:\\Users\\)'
        Key = Read-Bytes "$settings/kv.key"
        BackupKey = Read-Bytes $With.BackupKeyFile
        IdentityFiles = $identityFiles
        IsRotating = [IO.File]::Exists("$settings/rotating")
        Version = if ($files.Count) { try { Get-NodeVersion $programs } catch { 'damaged' } }
        Members = @(Read-Lines "$settings/members")
        Package = $package
        IsEdited = $package -and [IO.File]::Exists("$settings/kvnode.yaml") -and $settingsHash -ne (Get-Hash "$settings/kvnode.yaml")
        Applied = Read-Bytes "$settings/installed.yaml"
        Files = $files
        DataDirectory = $data
        LogDirectory = $log
        HasData = [IO.Directory]::Exists($log) -and [IO.Directory]::GetFiles($log, '*.wal').Count
        DataSpace = Get-FreeSpace $data
        ProgramSpace = Get-FreeSpace $programs
    }
}

# Returns whether a folder is the root of a disk or share.
function Step-Mount {
    $path = $With.Path.TrimEnd('/', '\')
    if ($onWindows) { return @{ IsRoot = -not [IO.Path]::GetDirectoryName($path) } }
    @{ IsRoot = [bool] (Receive-Program (Start-Program ((Find-Program findmnt), '--mountpoint', $path)) -Success 0, 1) }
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

function Step-StopListening { Stop-Listeners }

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

function Step-Configure {
    Write-Stage $With.Files
    foreach ($file in $With.IdentityFiles.GetEnumerator()) { Write-Stage @{ "settings/identity/$($file.Key)" = $file.Value } }
    # A running node changes its data, so the check gets an empty directory.
    [IO.File]::AppendAllText("$stage/settings/check.yaml", "data-dir: '$stage/data'`n")
    @{ Findings = @(Receive-Program (Start-Node check --config "$stage/settings/check.yaml") -Success 0, 1) }
}

# Runs a command with the user, the variables and the restrictions of the service, and returns all its output. Windows has no way
# to do that, and uses the session's account.
function Invoke-AsService([string[]] $Words) {
    if ($onWindows) {
        $run = Start-Program $Words
        return @(Receive-Program $run) + ($run.Errors.Result -split '\r?\n' -ne '')
    }
    Write-Stage @{ 'command' = [Text.Encoding]::UTF8.GetBytes("'$($Words.Replace("'", "'\''") -join "' '")' </dev/null 2>&1 && echo && echo succeeded`n"); 'output' = [byte[]] @() }
    $unit = "kvnode-check-$([guid]::NewGuid()).service"
    [IO.File]::WriteAllLines("/run/systemd/system/$unit", [string[]] @(
        # Before the installation, the service's user owns nothing, like the user nobody.
        if ((Get-ServiceState) -ne 'None') { Invoke-Program systemctl cat kvnode.service }
        else { $With.Unit, '[Service]', 'StateDirectory='; if (-not (Receive-Program (Start-Program ((Find-Program getent), 'passwd', 'kvnode')) -Success 0, 2)) { 'User=65534', 'Group=65534' } }
        '[Service]', 'Type=oneshot', 'Restart=no', 'WatchdogSec=0', 'RuntimeDirectory=', 'ExecStartPre=', 'ExecStartPost=', 'ExecStop=', 'ExecStopPost=', 'ExecStart='
        'ExecStart=-/bin/sh', "StandardInput=file:$stage/command", "StandardOutput=file:$stage/output"))
    try { $null = Invoke-Program systemctl start $unit } finally { Remove-Path "/run/systemd/system/$unit" }
    $lines = @(Read-Lines "$stage/output") -ne ''
    if (-not $lines) { throw "systemd cannot run a command as the service. For the reason, run there: journalctl -u $unit" }
    if ($lines[-1] -ne 'succeeded') { throw ($lines -join ' ') }
    $lines | Select-Object -SkipLast 1
}

# Returns the paths that the service cannot read (r:PATH), or neither write nor create (w:PATH).
function Step-Access {
    if ($onWindows) { return @{ Denied = @() } }
    $test = 'for a; do p=${a#?:}; while [ "${a%%:*}" = w ] && [ ! -e "$p" ]; do p=$(dirname -- "$p"); done; [ "-${a%%:*}" "$p" ] || printf "%s\n" "$a"; done'
    @{ Denied = @(Invoke-AsService (@('sh', '-c', $test, 'sh') + $With.Paths)) }
}

# Returns lines that start with their time in seconds since 1970 if they are from the journal.
function Step-Log {
    $file = if ($With.File) { [IO.Path]::Combine($settings, $With.File) } elseif ($onWindows) { "$settings/kvnode.log" }
    $lines = if ($file) { Get-Content -LiteralPath $file -Tail $With.Lines -Encoding UTF8 }
    else { Invoke-Program journalctl --unit=kvnode.service "--lines=$($With.Lines)" --output=short-unix --all --quiet --no-pager }
    @{ Text = $lines -join "`n" }
}

function Step-LogTail {
    $lines = if ($onWindows) { Get-Content -LiteralPath "$settings/kvnode.log" -Tail 8 -Encoding UTF8 -ErrorAction Ignore }
    else { Invoke-Program journalctl --unit=kvnode.service --lines=8 --output=cat --no-pager }
    @{ Text = $lines -join "`n" }
}
