# Helpers for the tests, which dot-source this file. scripts/dev/test-module.ps1 runs all tests in one session with a cluster of three
# nodes.

$ErrorActionPreference = 'Stop'

# Makes a connection to the shared cluster the only and default one. Starts all nodes, and removes all keys, users and roles.
function Connect-SpecCluster {
    Get-KvConnection | Disconnect-KvCluster
    $nodes = Get-KvNode spec-n[123]
    $nodes | Start-KvNode
    $connection = $nodes | Connect-KvCluster
    # Only etcd's own operation also removes the claims of locks and the records of tasks.
    $null = Invoke-KvTransaction -Then (New-KvOperation Remove * -Prefix)
    Get-KvUser | Remove-KvUser -Confirm:$false
    Get-KvRole | Remove-KvRole -Confirm:$false
    $connection
}

# Copies the logs and recordings of a cluster to the folder that scripts/test.sh keeps if a test fails.
function Save-NodeLog([string] $Cluster) {
    if (-not $env:TEST_NODE_LOGS) { return }
    foreach ($folder in (Get-KvNode "$Cluster-*").ClusterPath | Select-Object -Unique) {
        '*.log', '*.rec' | ForEach-Object { Copy-Item $folder $env:TEST_NODE_LOGS -Filter $_ -Recurse -Force }
    }
}

# Removes a cluster that a spec has created, but keeps its logs.
function Remove-SpecCluster([string] $Name) {
    if (-not (Get-KvNode "$Name-*")) { return }
    Save-NodeLog $Name
    Remove-KvCluster $Name -Force -Confirm:$false
}

# Waits until a condition holds.
function Wait-Spec([scriptblock] $Condition) {
    $deadline = [datetime]::UtcNow.AddSeconds(120)
    while (-not (& $Condition)) {
        if ([datetime]::UtcNow -gt $deadline) { throw "Timeout while waiting for: $Condition" }
        Start-Sleep -Milliseconds 20
    }
}

# Asserts that a script reports exactly one error, which has this id. Should -Throw would see only the first.
function Should-FailOnce([string] $ErrorId, [Parameter(ValueFromPipeline)] [scriptblock] $Failing) {
    $ErrorActionPreference = 'Continue'
    $reported = [Collections.Generic.List[object]]::new()
    try { & $Failing 2>&1 | ForEach-Object { if ($_ -is [Management.Automation.ErrorRecord]) { $reported.Add($_) } } }
    catch { $reported.Add($_) }
    "$($reported.FullyQualifiedErrorId -replace ',.*')" | Should -BeExactly $ErrorId -ErrorAction Stop
}

# Repeats a command that is expected to fail at first, and returns its output.
function Wait-SpecSuccess([scriptblock] $Command) {
    $attempt = @{}
    try { Wait-Spec { try { $attempt.Output = & $Command; $true } catch { $attempt.Error = $_ } } }
    catch { throw $attempt.Error }
    $attempt.Output
}

# Waits until all members of the shared cluster have applied every acknowledged write, as a linearizable read does.
function Wait-SpecApplied {
    foreach ($node in Get-KvNode spec-n[123]) {
        $member = $node | Connect-KvCluster -NoDefault
        $null = Test-KvKey applied -Connection $member
        $member | Disconnect-KvCluster
    }
}

# Returns a time between two samples of the current revision. A node answers for two seconds after its last sample, but withdraws
# the answer if the next one is late and has another revision.
function Get-SampledTime([switch] $KeepKey) {
    $value = "$(New-Guid)"
    Set-KvKey sampled $value
    $isSeen = { try { (Get-KvKey sampled -AsOf ([datetime]::Now)).Value -eq $value } catch { $false } }
    Wait-Spec $isSeen
    $time = [datetime]::Now
    Wait-Spec { [datetime]::Now -gt $time.AddSeconds(2) -and (& $isSeen) }
    if (-not $KeepKey) { Remove-KvKey sampled }
    $time
}

# Returns a local port that is reserved but not listening, so that connections are refused.
function New-ClosedPort { [Harness.Ports]::FreeOne() }

# Returns the statement that gives another session long time limits.
function Get-TimeLimitScript { ". '$PSScriptRoot/../../Support/Harness/timeouts.ps1'; " }

# Starts a script in another session of this process. That session has the module, but no default connection.
function Start-SpecJob([scriptblock] $Script) {
    $setup = "$(Get-TimeLimitScript)Import-Module '$((Get-Module Kv).ModuleBase)/Kv.psd1'"
    Start-ThreadJob $Script -InitializationScript ([scriptblock]::Create($setup))
}

# Waits for a job to end, and returns its output.
function Receive-SpecJob($Job) {
    Wait-Spec { $Job.State -in 'Completed', 'Failed', 'Stopped' }
    Receive-Job $Job
}

# Runs a command in a separate PowerShell process, and returns its output.
function Invoke-Shell([string] $Command) {
    $shell = (Get-Process -Id $PID).Path
    # If PowerShell is installed as a .NET tool, its process is dotnet.
    $arguments = @(if ((Split-Path -Leaf $shell) -like 'dotnet*') { [Environment]::GetCommandLineArgs()[0] })
    # Before version 7.3, PowerShell does not escape the quotes in an argument.
    $PSNativeCommandArgumentPassing = 'Legacy'
    & $shell @arguments -NoProfile -Command ("$(Get-TimeLimitScript)$Command" -replace '(\\*)"', '$1$1\"')
}

# Returns the command line that runs a script file in this version of PowerShell.
function Get-SpecShell([string] $File) {
    $shell = (Get-Process -Id $PID).Path
    $shell
    if ((Split-Path -Leaf $shell) -like 'dotnet*') { [Environment]::GetCommandLineArgs()[0] }
    '-NoProfile', '-File', $File
}

# A process that has ended but was not yet collected by its parent has no path.
function Get-Running([int[]] $Id) { Get-Process -Id $Id -ErrorAction Ignore | Where-Object Path }

# True if a program listens on this local port.
function Test-Port([int] $Port) {
    try { [System.Net.Sockets.TcpClient]::new('127.0.0.1', $Port).Dispose(); $true } catch [System.Net.Sockets.SocketException] { $false }
}

# Runs a script in a new runspace, where no try block of Pester changes how errors are handled. Returns its output, and
# then the ids or the messages of its errors.
function Invoke-Script([string] $Script, [switch] $WithMessage) {
    $setup = "$(Get-TimeLimitScript)Import-Module '$((Get-Module Kv).ModuleBase)/Kv.psd1'"
    $shell = [powershell]::Create([initialsessionstate]::CreateDefault2()).AddScript("$setup; $Script")
    $output = [Management.Automation.PSDataCollection[psobject]]::new()
    $ending = try { $shell.Invoke($null, $output) } catch { $_.Exception.InnerException.ErrorRecord }
    $output
    @($shell.Streams.Error) + $ending | Where-Object { $_ } |
        ForEach-Object { if ($WithMessage) { "$_" } else { $_.FullyQualifiedErrorId.Split(',')[0] } }
    $shell.Dispose()
}
