# Times every cmdlet that reads or writes keys, and the matching calls of kvctl and Kv.Client. Each run has new random keys.
param([string] $Module, [string] $Folder, [string] $Client, [string] $Counts = '1,1000,100000', [string] $Only = '*')
. "$PSScriptRoot/common.ps1"
Import-Module $Module
$ConfirmPreference = 'None'

# Returns names with three levels, and two values of up to 80 characters for each.
function New-Row([int] $Count) {
    $random = [Random]::new()
    $letters = 'abcdefghijklmnopqrstuvwxyz0123456789 :=' + [char] 0xe9
    for ($i = 0; $i -lt $Count; $i++) {
        $value = 'v' + $random.GetString($letters, $random.Next(80))
        [pscustomobject] @{ Name = "team$($random.Next(20))/app$($random.Next(50))/key$i"; First = $value; Second = "new $value" }
    }
}

function Write-Input([object[]] $Rows, [string] $Column) {
    $values = [Collections.Generic.Dictionary[string, string]]::new()
    foreach ($row in $Rows) { $values[$row.Name] = $row.$Column }
    [IO.File]::WriteAllText("$Folder/$Column.json", [Newtonsoft.Json.JsonConvert]::SerializeObject($values))
    $Rows | Select-Object @{ Name = 'key'; Expression = 'Name' }, @{ Name = 'value'; Expression = $Column } | Export-Csv "$Folder/$Column.csv"
}

# Each command works on the keys that those before it have left. The second script block is the matching call of kvctl.
$commands = [ordered] @{
    'Import-KvKey'               = { Import-KvKey $Folder/First.csv -Prefix a/ -Large }
    'Get-KvKey'                  = { Get-KvKey a/ -Prefix }, { kvctl get a/ --prefix }
    'Get-KvKey, pattern'         = { Get-KvKey a/*/key?* }
    'Get-KvKey -CountOnly'       = { Get-KvKey a/ -Prefix -CountOnly }, { kvctl get a/ --prefix --count-only -w fields }
    'Get-KvKey, piped names'     = { $some.Key | Get-KvKey }
    'Get-KvKey, as a table'      = { Get-KvKey a/ -Prefix | Out-String -Stream }
    'Test-KvKey'                 = { Test-KvKey a/ -Prefix }
    'Export-KvKey'               = { Export-KvKey $Folder/all.jsonl -Prefix a/ -Force }
    'Export-KvKey, CSV'          = { Export-KvKey $Folder/all.csv -Prefix a/ -Force }
    'Export-KvKey, YAML'         = { Export-KvKey $Folder/all.yaml -Prefix a/ -Force }
    'Import-KvKey, YAML'         = { Import-KvKey $Folder/all.yaml -Prefix yaml/ -Large }
    'Sync-KvKey, no change'      = { Sync-KvKey $Folder/First.csv a/ -Delete -Large }
    'Sync-KvKey'                 = { Sync-KvKey $Folder/Second.csv a/ -Delete -Large }
    'Compare-KvRevision'         = { Compare-KvRevision $imported -Prefix a/ }, { kvctl diff $imported --prefix a/ }
    'Get-KvChange'               = { Get-KvChange a/ | Select-Object -First 1 }, { kvctl changes a/ --prefix --limit 1 }
    'Get-KvKeyHistory, piped'    = { $some.Key | Get-KvKeyHistory }
    'Undo-KvChange'              = { Get-KvChange a/ | Select-Object -First 1 | Undo-KvChange -Large }
    'Sync-KvKey -OutPlan'        = { Sync-KvKey $Folder/Second.csv a/ -Delete -Large -OutPlan $Folder/$count.plan }
    'Sync-KvKey -Plan'           = { Sync-KvKey -Plan $Folder/$count.plan -Large }
    'Copy-KvKey'                 = { Copy-KvKey a/ b/ -Prefix -Large }
    'Rename-KvKey'               = { Rename-KvKey a/ c/ -Prefix -Large }
    'Restore-KvKey'              = { Restore-KvKey a/ -Revision $imported -Large }
    'Get-ChildItem -Recurse'     = { Get-ChildItem bench:/a -Recurse }
    'Copy-Item -Recurse'         = { Copy-Item bench:/a bench:/d -Recurse -Large }
    'Move-Item'                  = { Move-Item bench:/d bench:/e -Large }
    'Remove-Item -Recurse'       = { Remove-Item bench:/e -Recurse }
    'Set-KvKey, piped'           = { $piped | Set-KvKey }
    'Update-KvKey, piped names'  = { $some.Key | Update-KvKey -ScriptBlock { "$_." } }
    'Invoke-KvTransaction'       = { Invoke-KvTransaction -Then ($some | Select-Object -First 100 | ForEach-Object { New-KvOperation Put $_.Key x }) }
    'Watch-KvKey, from the past' = { Watch-KvKey a/ -Prefix -FromRevision $imported -First $count }
    'Wait-KvKey'                 = { Wait-KvKey $some[0].Key }
    'Set-KvKey -Secret, piped'   = { $some | Set-KvKey -Key { "secret/$($_.Key)" } -Secret }
    'Get-KvSecret'               = { $some | Get-KvSecret -Key { "secret/$($_.Key)" } }
    'Clear-KvSecret'             = { Clear-KvSecret secret/ -Prefix }
    'Remove-KvKey, piped'        = { Get-KvKey c/ -Prefix | Remove-KvKey }
    'Remove-KvKey, pattern'      = { Remove-KvKey b/*/key?* -Force }
    'Remove-KvKey'               = { Remove-KvKey a/ -Prefix -Force }, { kvctl del piped/ --prefix }
}

function Measure-Size([int] $count, [string] $Url) {
    $rows = @(New-Row $count)
    'First', 'Second' | ForEach-Object { Write-Input $rows $_ }
    $piped = @($rows | ForEach-Object { [pscustomobject] @{ Key = "piped/$($_.Name)"; Value = $_.First } })
    # Commands that send a request for each key get at most 1,000 keys.
    $some = @($rows | Select-Object -First 1000 | ForEach-Object { [pscustomobject] @{ Key = "a/$($_.Name)"; Value = $_.First } })
    $ofClient = @{}
    foreach ($line in dotnet $Client "Endpoints=$Url;Timeout=300" $Folder/First.json $Folder/Second.json) {
        $name, $time = $line -split "`t"
        $ofClient[$name] = [int] $time
    }

    '{0,-30} {1,9} {2,9} {3,9} {4,9} {5,9}' -f "$count keys, milliseconds", 'wall', 'CPU', 'MB', 'kvctl', 'Kv.Client'
    foreach ($command in $commands.GetEnumerator()) {
        if ($command.Key -ne 'Import-KvKey' -and $command.Key -notlike $Only) { continue }
        $cmdlet, $program = $command.Value
        [GC]::Collect()
        $bytes, $cpu = [GC]::GetTotalAllocatedBytes($true), [Environment]::CpuUsage.TotalTime
        $wall = Measure-Command $cmdlet 6> $null
        $cpu, $bytes = ([Environment]::CpuUsage.TotalTime - $cpu), ([GC]::GetTotalAllocatedBytes($true) - $bytes)
        $ofProgram = if ($program) { (Measure-Command $program).TotalMilliseconds }
        '{0,-30} {1,9:N0} {2,9:N0} {3,9:N0} {4,9:N0} {5,9:N0}' -f $command.Key, $wall.TotalMilliseconds, $cpu.TotalMilliseconds, ($bytes / 1MB),
        $ofProgram, $ofClient[$command.Key]
        if ($command.Key -eq 'Import-KvKey') { $imported = (Get-KvKey $some[0].Key).ModRevision }
    }
    Remove-KvKey * -Force
    ''
}

Use-Node $Folder {
    param($node)
    $env:ETCDCTL_ENDPOINTS, $env:ETCDCTL_COMMAND_TIMEOUT = $node.ClientUrl, '5m'
    $null = New-PSDrive bench KvStore '' -Scope Global
    # The first round compiles the code.
    $null = Measure-Size 2 $node.ClientUrl
    foreach ($count in $Counts -split ',') { Measure-Size $count $node.ClientUrl }
}
