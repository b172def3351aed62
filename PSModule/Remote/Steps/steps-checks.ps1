# Reports the state of the machine.

# Returns the free bytes of the disk on which a folder is or will be.
function Get-FreeSpace([string] $Path) {
    while (-not [IO.Directory]::Exists($Path)) { $Path = [IO.Path]::GetDirectoryName($Path) }
    [IO.DriveInfo]::new($Path).AvailableFreeSpace
}

function Test-Listener([int] $Port) {
    $Port -in [Net.NetworkInformation.IPGlobalProperties]::GetIPGlobalProperties().GetActiveTcpListeners().Port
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
        Service = Get-ServiceState
        ClusterId = Read-ClusterId $log
        System = if ($onWindows) { "win-$env:PROCESSOR_ARCHITECTURE" -replace 'AMD64', 'x64' } else { "linux-$([Runtime.InteropServices.RuntimeInformation]::OSArchitecture)" }
        # The service cannot read home directories.
        Runtimes = @(if (Find-Program dotnet) { Invoke-Program dotnet --list-runtimes }) -notmatch '\[(/root/|/home/|.:\\Users\\)'
        Key = Read-Bytes "$settings/kv.key"
        BackupKey = Read-Bytes $With.BackupKeyFile
        Credentials = Read-Bytes "$settings/backup.credentials"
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
        HasData = Test-Log $log
        DataBytes = Measure-Data $data
        MountPoints = @(Read-Lines /proc/mounts | ForEach-Object { $_.Split(' ')[1].Replace('\040', ' ') })
        DataSpace = Get-FreeSpace $data
        ProgramSpace = Get-FreeSpace $programs
    }
}

function Step-Clock { @{ Ticks = (Get-Date).ToUniversalTime().Ticks } }

# Listens on the free ports in place of the node, and returns the others.
function Step-Listen {
    $used = @($With.Ports | Where-Object { Test-Listener $_ })
    foreach ($port in $With.Ports) {
        if ($port -in $used -or $With.IsRunning) { continue }
        $KvSetup.Listeners += [Net.Sockets.TcpListener]::Create($port)
        $KvSetup.Listeners[-1].Start()
    }
    @{ Used = $used }
}

function Step-StopListening { Stop-Listeners }

function Connect-Socket([Net.Sockets.Socket] $Socket, [uri] $Url) {
    $attempt = $Socket.BeginConnect($Url.DnsSafeHost, $Url.Port, $null, $null)
    if (-not $attempt.AsyncWaitHandle.WaitOne($With.Milliseconds)) { throw 'no response' }
    $Socket.EndConnect($attempt)
}

function Step-Reach {
    $failures = foreach ($url in [uri[]] $With.Urls) {
        $socket = [Net.Sockets.Socket]::new([Net.Sockets.SocketType]::Stream, [Net.Sockets.ProtocolType]::Tcp)
        try {
            Connect-Socket $socket $url
            ''
        }
        catch { $_.Exception.GetBaseException().Message }
        finally { $socket.Dispose() }
    }
    @{ Failures = @($failures) }
}

# Asks the machine's own member whether it is ready: Yes, No or Unknown. The request has no secret, so any certificate will do.
function Step-Probe {
    $url = [uri] $With.Url
    if (-not (Test-Listener $url.Port)) { return @{ IsReady = 'No' } }
    # Depending on the host's settings, .NET Framework rejects None.
    $protocols = if ($PSVersionTable.PSEdition -eq 'Desktop') { 'Tls12' } else { 'None' }
    $socket = [Net.Sockets.Socket]::new([Net.Sockets.SocketType]::Stream, [Net.Sockets.ProtocolType]::Tcp)
    $stream = $null
    try {
        $socket.ReceiveTimeout = $With.Milliseconds
        Connect-Socket $socket $url
        $stream = [Net.Security.SslStream]::new([Net.Sockets.NetworkStream]::new($socket), $false, { $true })
        $stream.AuthenticateAsClient($url.DnsSafeHost, $null, [Security.Authentication.SslProtocols] $protocols, $false)
        $request = [Text.Encoding]::ASCII.GetBytes("GET /readyz HTTP/1.1`r`nHost: $($url.Authority)`r`n`r`n")
        $stream.Write($request, 0, $request.Length)
        $status = [IO.StreamReader]::new($stream).ReadLine()
        @{ IsReady = if ($status -like 'HTTP/1.1 200*') { 'Yes' } elseif ($status -like 'HTTP/1.1 5*') { 'No' } else { 'Unknown' } }
    }
    catch {
        # A member that accepts the connection and then stays silent hangs.
        $isSilent = $stream -and $_.Exception.GetBaseException().SocketErrorCode -eq 'TimedOut'
        @{ IsReady = if ($isSilent) { 'No' } else { 'Unknown' } }
    }
    finally { $socket.Dispose() }
}

function Step-Configure {
    Write-Stage $With.Files
    foreach ($file in $With.IdentityFiles.GetEnumerator()) { Write-Stage @{ "settings/identity/$($file.Key)" = $file.Value } }
    # A running node changes its data, so the check gets an empty directory.
    [IO.File]::AppendAllText("$stage/settings/check.yaml", "data-dir: '$stage/data'`n")
    $check = Start-Node check -w json --config "$stage/settings/check.yaml"
    @{ Lines = @(Receive-Program $check -Success 0, 1) }
}

# Runs a command with the user, the variables and the restrictions of the service, and returns its outcome. A probe ends after a
# minute, because a share or a bucket may never respond.
function Invoke-AsService([string[]] $Words, [bool] $IsProbe) {
    if ($IsProbe) { $Words = 'timeout', '--kill-after=5', '60' + $Words }
    Write-Stage @{ 'command' = [Text.Encoding]::UTF8.GetBytes("'$($Words.Replace("'", "'\''") -join "' '")' </dev/null 2>&1; printf '\n%s\n' `$?`n"); 'output' = [byte[]] @() }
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
    Get-Outcome @($lines | Select-Object -SkipLast 1) $lines[-1]
}

# Returns for each path whether the service can read it (r:PATH), or write or create it (w:PATH): Yes, No or Unknown.
function Step-Access {
    if ($onWindows) {
        # The session's account shows only what exists, and may be unable to reach a share at all.
        $answers = foreach ($item in $With.Paths) {
            $path = $item.Substring(2)
            if ([IO.File]::Exists($path) -or [IO.Directory]::Exists($path)) { 'Yes' }
            elseif ($item -match '^r:[A-Za-z]:') { 'No' }
            else { 'Unknown' }
        }
        return @{ Answers = @($answers) }
    }
    $test = 'for a; do p=${a#?:}; while [ "${a%%:*}" = w ] && [ ! -e "$p" ]; do p=$(dirname -- "$p"); done; [ "-${a%%:*}" "$p" ] && echo Yes || echo No; done'
    $outcome = Invoke-AsService (@('sh', '-c', $test, 'sh') + $With.Paths) -IsProbe $true
    @{ Answers = @(if ($outcome.Problem) { $With.Paths | ForEach-Object { 'Unknown' } } else { $outcome.Lines }) }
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
