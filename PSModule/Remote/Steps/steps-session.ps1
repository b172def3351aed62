# Gets the rights of an administrator, and locks the machine.

# Starts a second PowerShell as root, which runs all steps.
function Open-Sudo {
    $remedy = 'the session does not run as root, and sudo failed ({0}). Specify -SudoPassword, or create the session with -UserName root'
    try { $null = Invoke-Program sudo --non-interactive true }
    catch {
        if (-not $With.SudoLine -or -not (Find-Program sudo)) { throw ($remedy -f $_) }
        # sudo remembers the password for the other children of this process.
        $login = Start-Program ((Find-Program sudo), '-S', '--prompt=', 'true')
        Send-Input $login $With.SudoLine
        try { $null = Receive-Program $login; $null = Invoke-Program sudo --non-interactive true } catch { throw ($remedy -f $_) }
    }
    $instance = [Management.Automation.Runspaces.PowerShellProcessInstance]::new()
    $start = $instance.Process.StartInfo
    $words = @('-n') + (Get-ShellCommand) + $start.ArgumentList
    $start.FileName = Find-Program sudo
    $start.ArgumentList.Clear()
    $words | ForEach-Object { $start.ArgumentList.Add($_) }
    $runspace = [runspacefactory]::CreateOutOfProcessRunspace($null, $instance)
    $runspace.Open()
    $global:KvSudo = @{ Process = $instance.Process; Runspace = $runspace }
}

function Close-Sudo {
    if (-not $KvSudo) { return }
    try {
        $pipe = $KvSudo.Process.StandardInput
        $KvSudo.Runspace.Dispose()
        $pipe.Dispose()
    }
    finally { Remove-Variable KvSudo -Scope Global }
}

function Invoke-Step {
    if ($Step -eq 'Open' -and -not $onWindows -and (Invoke-Program id -u) -ne '0') {
        Close-Sudo
        Open-Sudo
    }
    if (-not $KvSudo) { return & "Step-$Step" }
    $shell = [powershell]::Create()
    try {
        $shell.Runspace = $KvSudo.Runspace
        $run = $shell.AddScript($source, $true).AddArgument($Step).AddArgument($With).BeginInvoke()
        # Short waits let Ctrl-C stop the step.
        while (-not $run.AsyncWaitHandle.WaitOne(200)) { }
        $shell.EndInvoke($run)
    }
    catch { throw $_.Exception.GetBaseException().Message }
    finally {
        $shell.Dispose()
        if ($Step -eq 'Close') { Close-Sudo }
    }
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

    if (-not $With.IsReadOnly) {
        try { $global:KvSetup = @{ Lock = [IO.FileStream]::new($lockFile, 'OpenOrCreate', 'Write', 'None', 1, [IO.FileOptions]::DeleteOnClose); Listeners = @() } }
        catch [IO.IOException] { throw "another session is changing this machine ($lockFile is locked). Wait for it, and pass each machine only once" }
        while (Test-Update) { Start-Sleep -Milliseconds 300 }
        $job, $stage | ForEach-Object { Remove-Path $_ }
        Remove-LentFiles
    }

    $service = Get-ServiceState
    # Every user can create this folder on Windows, and its key would be copied to the other machines.
    if ($onWindows -and $service -eq 'None' -and [IO.Directory]::Exists($settings)) {
        $acl = Get-Acl -LiteralPath $settings
        if ($acl.Sddl -cnotmatch '^O:(SY|BA)' -and $acl.Owner -ne $user.Identity.Name) { throw "$settings belongs to $($acl.Owner). Delete it" }
    }
    @{ Service = $service; Folder = $settings; Settings = Read-Bytes "$settings/kvnode.yaml" }
}

function Step-Close {
    if (-not $KvSetup) { return }
    try {
        Stop-Listeners
        Step-EndRenewal
        if ($KvSetup.Init) {
            Stop-Process -InputObject $KvSetup.Init.Process -Force -ErrorAction Ignore
            $KvSetup.Init.Process.WaitForExit()
        }
        if ($KvSetup.Snapshot) { Remove-Path $KvSetup.Snapshot }
        if ($KvSetup.HasStage) { Remove-Path $stage }
    }
    finally {
        $KvSetup.Lock.Dispose()
        Remove-Variable KvSetup -Scope Global
    }
}
