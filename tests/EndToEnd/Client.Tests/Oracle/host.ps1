# Runs the scripts of the oracle with one release of the module. Each line of the input is a request in JSON,
# and is answered by one line of the output.
param([Parameter(Mandatory)] [string] $Module)
$ErrorActionPreference, $ProgressPreference = 'Stop', 'SilentlyContinue'
$setup = ". '$PSScriptRoot/../../../Support/Harness/timeouts.ps1'; Import-Module '$Module'"
Invoke-Expression $setup
$null = Connect-KvCluster

# A new runspace has the default preferences, and no try block that would change how errors are handled.
function Invoke-Script([string] $Folder, [string] $Code) {
    $shell = [powershell]::Create([initialsessionstate]::CreateDefault2())
    $null = $shell.AddScript("$setup; Set-Location '$Folder'; Connect-KvCluster -Drive kv").Invoke()
    if ($shell.HadErrors) { throw $shell.Streams.Error[0] }

    $shell.Commands.Clear()
    $ending = $null
    try { $null = $shell.AddScript($Code).Invoke() }
    catch { $ending = $_.Exception.InnerException.ErrorRecord }
    @{
        Ending = if ($ending) { Format-Error $ending } else { $null }
        Errors = @($shell.Streams.Error | ForEach-Object { Format-Error $_ })
    }

    $shell.Commands.Clear()
    $null = $shell.AddScript({
        Get-KvConnection | Disconnect-KvCluster
        if (Get-KvNode own-*) { Remove-KvCluster own -Force -Confirm:$false }
    }).Invoke()
    $shell.Dispose()
}

function Format-Error($Record) { "$($Record.FullyQualifiedErrorId): $Record" }

while ($line = [Console]::ReadLine()) {
    $request = ConvertFrom-Json $line
    $response = @{ Errors = @() }
    if ($request.Code) { $response = Invoke-Script $request.Folder $request.Code }
    else {
        Set-Location $request.Folder
        & "$PSScriptRoot/fixture.ps1"
    }

    [Console]::WriteLine((ConvertTo-Json $response -Compress))
}
