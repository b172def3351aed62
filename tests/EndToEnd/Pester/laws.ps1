# Generates the folders on which Laws.Tests.ps1 checks the rules for every command. KV_LAW_SEED selects other folders.

$lawSeed = [int] "0$env:KV_LAW_SEED"
$lawSecret = 'hunter2-is-the-secret'
$lawKvctl = Join-Path (Get-Module Kv).ModuleBase '../kvnode/kvctl'

# Returns the output of kvctl, and throws its error.
function Invoke-LawKvctl {
    $ErrorActionPreference = 'Continue'
    $output = & $lawKvctl --endpoints (Get-KvConnection -Default).Endpoint[0] --dial-timeout 2m --command-timeout 2m @args 2>&1
    if ($LASTEXITCODE) { throw "$output" }
    $output | Where-Object { $_ -is [string] }
}

# Returns a line with the kind, the lease and the value of each key that begins with a name.
function Get-LawState([string] $Name) {
    foreach ($row in Get-KvKey "$Name*" -AsByteStream) {
        $value = if ($row.IsSecret) { "secret $(Get-KvSecret $row.Key -AsPlainText)" } else { "plain $([Convert]::ToBase64String($row.Value))" }
        "$($row.Key) lease $($row.LeaseId) $value"
    }
}

# Creates a folder with a history of four commands. The folder with the number 0 has every kind of key, and the others
# have some. Only a folder below kv-tasks/ can contain the record of a task.
function New-LawFolder([int] $Number) {
    $random = [random]::new(1000 * $lawSeed + $Number)
    $task = "law-$(New-Guid)"
    $name = "kv-tasks/$task"
    Set-KvKey $name/color blue
    Set-KvKey $name-billing/rate 7
    $kinds = @(
        { $null = Invoke-KvTask $task -Schedule '@daily' -Now { } }
        { Set-KvKey $name/empty '' }
        { Set-KvKey $name/binary ([byte[]] (0xff, 0, $random.Next(256))) }
        { 0..$random.Next(3) | ForEach-Object { Set-KvKey $name/hosts/$_ "h$_" } }
        { Set-KvKey $name/db/port 05432; Set-KvKey $name/db/tls $false }
        { Set-KvKey $name/leader node1 -TimeToLive 1h }
        { Set-KvKey $name/db/password $lawSecret -Secret }
        { $null = Lock-KvResource $name/deploy -Owner ci -TimeToLive 1h }
    )
    $kinds | Where-Object { $Number -eq 0 -or $random.Next(5) -lt 2 } | ForEach-Object { & $_ }

    # Each command writes the color, so that each undo depends on the later ones.
    $commands = @(
        { Set-KvKey $name/color "set $step" -Comment $step }
        { 'color', 'size', "new$step" | ForEach-Object { [pscustomobject] @{ Key = "$name/$_"; Value = "piped $step" } } | Set-KvKey -Batch 1 -Comment $step }
        { Set-Content $TestDrive/step.yaml "{ color: synced $step, size: $step }"; Sync-KvKey $TestDrive/step.yaml $name/ -Comment $step 6> $null }
        { $null = Invoke-KvTransaction (New-KvOperation Put $name/color "alone $step"), (New-KvOperation Remove $name/size) -Comment $step }
        { $null = Invoke-LawKvctl put $name/color "kvctl $step" --comment $step }
    )
    $states = foreach ($step in 1..4) {
        , @(Get-LawState $name)
        & $commands[$random.Next($commands.Count)]
    }

    [pscustomobject] @{ Name = $name; Random = $random; StatesBefore = $states }
}

# Returns whether a command has succeeded. A refusal must be an error of Kv.
function Test-LawCommand([scriptblock] $Command) {
    try { $null = & $Command 6> $null; $true }
    catch [Kv.PowerShell.Errors.KvException] { $false }
}
