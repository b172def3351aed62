# Runs scripts for ScriptHost.cs. Each line of the input is a request, and gets one line of output.
param([string] $Module, [string] $Url, [string] $Password)

$ErrorActionPreference = 'Stop'
$patience = Join-Path $PSScriptRoot '../../../Support/Harness/timeouts.ps1'
$sessions = @{}

# The session keeps the default preferences, which rule 2 is about.
function New-Session([string] $User) {
    $session = [powershell]::Create()
    $credential = [pscredential]::new($User, (ConvertTo-SecureString $Password -AsPlainText -Force))
    $null = $session.AddScript({
        Import-Module $args[0]
        . $args[1]
        Connect-KvCluster $args[2] -Credential $args[3] -Drive kv
    }).AddParameters(@($Module, $patience, $Url, $credential)).Invoke()
    if ($session.HadErrors) { throw $session.Streams.Error[0] }
    $session
}

while ($line = [Console]::In.ReadLine()) {
    $request = ConvertFrom-Json $line -AsHashtable
    if (-not $sessions[$request.User]) { $sessions[$request.User] = New-Session $request.User }
    $session = $sessions[$request.User]
    $state = $session.Runspace.SessionStateProxy
    foreach ($name in $request.Variables.Keys) { $state.SetVariable($name, $request.Variables[$name]) }
    $state.SetVariable('continues', $false)
    $null = $state.Path.SetLocation($PSScriptRoot)
    $session.Commands.Clear()
    $session.Streams.ClearStreams()
    try {
        $null = $session.AddScript($request.Script + "`n`$continues = `$true").Invoke()
        $problems = @($session.Streams.Error)
    } catch {
        $problems = @($_.Exception.InnerException.Message)
    }

    $reply = @{ Warnings = "$($session.Streams.Warning)"; Continues = $state.GetVariable('continues') }
    if ($problems) { $reply.Error = "$problems" }
    [Console]::Out.WriteLine((ConvertTo-Json $reply -Compress -EscapeHandling EscapeNonAscii))
}
