# Updates the member in a process that outlives the session, so that no interruption leaves it stopped.

function Test-Update {
    if (-not [IO.Directory]::Exists($job)) { return $false }
    if (-not [IO.File]::Exists("$job/started")) { return [Math]::Abs(([datetime]::UtcNow - [IO.File]::GetLastWriteTimeUtc("$job/with.xml")).TotalSeconds) -lt 60 }
    try { [IO.File]::Open("$job/lock", 'Open', 'Write', 'None').Dispose(); $false } catch [IO.IOException] { $true }
}

# Returns Ready, Exited or NotReady. If the machine cannot probe its member, it asks the cmdlet.
# The probe accepts any certificate, so the cmdlet also confirms a new one.
function Wait-Ready([bool] $NeedsConfirmation) {
    $question = "$job/question-$([guid]::NewGuid())"
    try {
        for ($clock = [Diagnostics.Stopwatch]::StartNew(); $clock.Elapsed.TotalSeconds -lt $With.Seconds; Start-Sleep -Milliseconds 300) {
            if ((Get-ServiceState) -ne 'Running') { return 'Exited' }
            if ([IO.Directory]::Exists("$question/yes")) { return 'Ready' }
            $isReady = (Step-Probe).IsReady
            if ($isReady -eq 'Yes' -and -not $NeedsConfirmation) { return 'Ready' }
            if ($isReady -ne 'No') { $null = [IO.Directory]::CreateDirectory($question) }
        }
        'NotReady'
    }
    finally { Remove-Path $question }
}

# Returns why the previous programs cannot read the data, or nothing.
function Find-Obstacle {
    $check = @(Get-NodeCommand "$job/previous/programs") + 'check', '--config', "$job/previous/kvnode.yaml"
    $report = Receive-Program (Start-Program ($check + '-w', 'json')) -Success 0, 1 | ConvertFrom-Json
    ($report.checks | Where-Object { $_.topic -eq 'data' -and $_.grade -eq 'failed' }).text
}

# Returns to the previous settings, and to the previous programs if they can still read the data.
function Undo-Update([hashtable] $Result) {
    Step-Stop
    Write-File "$settings/rejected.yaml" (Read-Bytes "$job/settings/kvnode.yaml") root 600
    if ($With.Package -ne $With.PreviousPackage) { $Result.Obstacle = "$(Find-Obstacle)" }
    if ($Result.Obstacle) { Install-Service "$job/programs" "$job/previous" $With.Package }
    else { Install-Service "$job/previous/programs" "$job/previous" $With.PreviousPackage }
    Step-Start
    $Result.Rollback = Wait-Ready
}

function Step-Update {
    $stage, $result = $job, @{}
    $lock = [IO.File]::Open("$job/lock", 'Create', 'Write', 'None')
    try {
        [IO.File]::WriteAllText("$job/started", '')
        # A member that was not ready has no state worth returning to.
        $wasReady = $With.WasReady
        if ($wasReady) { Copy-Item -LiteralPath $programs -Destination "$job/previous/programs" -Recurse }
        try {
            Install-Service "$job/programs" "$job/settings" $With.Package
            Step-Start
            $result.Outcome = if ($wasReady) { Wait-Ready ([bool] $With.NeedsConfirmation) } else { 'Ready' }
        }
        catch { $result.Outcome = "$_" }
        if ($result.Outcome -ne 'Ready') {
            $result.Log = (Step-LogTail).Text
            if ($wasReady) { Undo-Update $result }
        }
    }
    catch { if ($result.Outcome) { $result.Rollback = "$_" } else { $result.Outcome = "$_" } }
    finally {
        try { if ((Get-ServiceState) -ne 'Running') { Step-Start } }
        finally {
            Get-ChildItem -LiteralPath $job | Where-Object Name -NotIn lock, started | Remove-Item -Recurse -Force
            $result | Export-Clixml -LiteralPath "$job/result.xml"
            $lock.Dispose()
        }
    }
}

function Start-UpdateTask([string[]] $Words) {
    $action = New-ScheduledTaskAction -Execute $Words[0] -Argument "$($Words | Select-Object -Skip 1)"
    $options = New-ScheduledTaskSettingsSet -AllowStartIfOnBatteries -DontStopIfGoingOnBatteries -Priority 4
    Register-ScheduledTask kvnode-update -Action $action -Settings $options -User SYSTEM -Force | Start-ScheduledTask
}

# In Windows PowerShell, functions do not support -ErrorAction Ignore.
function Remove-UpdateTask { Get-ScheduledTask kvnode-update -ErrorAction SilentlyContinue | Unregister-ScheduledTask -Confirm:$false }

function Step-BeginUpdate {
    Write-Stage ($With.Installer + $With.Previous + @{ 'machine.ps1' = [Text.Encoding]::UTF8.GetBytes($source) })
    Copy-InstalledCertificate previous
    $With.Update | Export-Clixml -LiteralPath "$stage/with.xml"
    $command = @(Get-ShellCommand) + '-NoProfile', '-NonInteractive', '-Command',
        "& ([scriptblock]::Create([IO.File]::ReadAllText('$job/machine.ps1'))) Update (Import-Clixml -LiteralPath '$job/with.xml')"
    [IO.Directory]::Move($stage, $job)
    $KvSetup.HasStage = $false
    if (-not $onWindows) { return Invoke-Program setsid --fork sh -c 'exec "$@" </dev/null >/dev/null 2>&1' sh @command }
    # Windows ends the children of a session together with it.
    $words = $command -replace '.* .*', '"$0"'
    $started = Invoke-CimMethod -ClassName Win32_Process -MethodName Create -Arguments @{ CommandLine = "$words" } -ErrorAction Ignore
    if ($started.ReturnValue -eq 0) { return }
    # Defender can block processes from WMI.
    try { Start-UpdateTask $words }
    catch {
        Remove-Path $job
        Remove-UpdateTask
        throw "neither WMI nor a scheduled task can start the update: $_"
    }
}

# Returns no outcome while the update runs.
function Step-EndUpdate {
    if (Test-Update) {
        $question = (Get-ChildItem -LiteralPath $job -Filter question-* -ErrorAction Ignore | Sort-Object CreationTimeUtc | Select-Object -Last 1).Name
        if ($question -and $question -eq $With.Confirmed) { $null = [IO.Directory]::CreateDirectory("$job/$question/yes") }
        return @{ Question = $question }
    }
    $result = if ([IO.File]::Exists("$job/result.xml")) { Import-Clixml -LiteralPath "$job/result.xml" } else { @{ Outcome = 'the process of the update was killed, or did not start' } }
    Remove-Path $job
    if (-not $result.Log -and (Get-ServiceState) -ne 'Running') { Step-Start }
    if ($onWindows) { Remove-UpdateTask }
    $result
}
