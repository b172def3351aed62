# Measures a pipeline step, the import and a call in a loop, next to the previous release and to Invoke-RestMethod.
param([string] $Module, [string] $Folder, [string] $Previous, [int] $Rounds = 20)
. "$PSScriptRoot/common.ps1"
Import-Module $Module

# Returns the wall time and the CPU time of a new shell in milliseconds. PowerShell records which methods a start has compiled, and
# compiles them ahead at the next start. So each script has its own cache, as on an agent that repeats one step.
function Measure-Shell([int] $Number) {
    $env:XDG_CACHE_HOME = New-Item "$Folder/cache$Number" -ItemType Directory -Force
    $times = bash -c 'LC_NUMERIC=C TIMEFORMAT="%R %U %S"; { time "$@" </dev/null >&3 2>&3; } 3>&2 2>&1' bash `
        "$PSHOME/pwsh" -NoProfile -NonInteractive -File "$Folder/$Number.ps1"
    $wall, $user, $system = [double[]] (-split $times)
    @{ Wall = 1000 * $wall; Cpu = 1000 * ($user + $system) }
}

function Measure-Step([string] $Url) {
    $step = "`$null = Connect-KvCluster $Url; Set-KvKey step value"
    $scripts = [ordered] @{
        'empty shell'              = ''
        'step'                     = "Import-Module '$Module'; $step"
        'step, previous release'   = "Import-Module '$Previous'; $step"
        'step, Invoke-RestMethod'  = @"
`$login = Invoke-RestMethod $Url/v3/auth/authenticate -Method Post -Body '{"name":"root","password":"bench"}' -SkipCertificateCheck
`$null = Invoke-RestMethod $Url/v3/kv/put -Method Post -Body '{"key":"c3RlcA==","value":"dmFsdWU="}' ``
    -Headers @{ Authorization = `$login.token } -SkipHeaderValidation -SkipCertificateCheck
"@
        'import'                   = "Import-Module '$Module'"
        'import, previous release' = "Import-Module '$Previous'"
    }
    $numbers = 0..($scripts.Count - 1)
    $samples = $numbers | ForEach-Object { , [Collections.Generic.List[hashtable]]::new() }
    foreach ($number in $numbers) {
        Set-Content "$Folder/$number.ps1" "`$ErrorActionPreference = 'Stop'", $scripts[$number]
        $null = Measure-Shell $number
    }
    foreach ($round in 1..$Rounds) {
        foreach ($number in $numbers | Get-Random -Shuffle) { $samples[$number].Add((Measure-Shell $number)) }
    }

    function Get-Excess([int] $Number, [string] $Time) {
        for ($i = 0; $i -lt $Rounds; $i++) { $samples[$Number][$i][$Time] - $samples[0][$i][$Time] }
    }
    'Milliseconds above an empty shell, which takes {0:N0}. Medians of {1} rounds.' -f (Get-Median $samples[0].Wall), $Rounds
    '{0,-42} {1,8} {2,8}' -f '', 'wall', 'CPU'
    foreach ($number in $numbers -ne 0) {
        '{0,-42} {1,8:N0} {2,8:N0}' -f @($scripts.Keys)[$number], (Get-Median (Get-Excess $number Wall)), (Get-Median (Get-Excess $number Cpu))
    }
    foreach ($number in 2, 3) {
        $wall, $cpu = 'Wall', 'Cpu' | ForEach-Object { Get-Ratio (Get-Excess 1 $_) (Get-Excess $number $_) }
        '{0,-42} {1,8:N2} {2,8:N2}' -f "ratio to: $(@($scripts.Keys)[$number])", $wall, $cpu
    }
}

Use-Node $Folder -Tls {
    param($node)
    $null = New-KvUser root -Password (ConvertTo-SecureString bench -AsPlainText)
    Grant-KvRole -User root -Role root
    Enable-KvAuthentication -Confirm:$false
    $env:ETCDCTL_CACERT, $env:ETCDCTL_USER = $node.CACertificateFile, 'root:bench'
    Measure-Step $node.ClientUrl
    foreach ($one in $Module, $Previous) {
        ''
        & "$PSHOME/pwsh" -NoProfile -File "$PSScriptRoot/loop.ps1" $one $node.ClientUrl $Rounds
    }
}
