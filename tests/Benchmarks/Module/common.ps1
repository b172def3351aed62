# Shared by the benchmarks of the module, which scripts/bench.sh runs in the official build of PowerShell.
$ErrorActionPreference = 'Stop'
$PSNativeCommandUseErrorActionPreference = $true
$ProgressPreference = 'SilentlyContinue'

function Get-Median([double[]] $Values) {
    $sorted = @($Values | Sort-Object)
    ($sorted[[Math]::Floor(($sorted.Count - 1) / 2)] + $sorted[[Math]::Floor($sorted.Count / 2)]) / 2
}

# Returns the median of the ratios within each round, which a change of the machine's speed affects least.
function Get-Ratio([double[]] $Values, [double[]] $Others) {
    Get-Median @(for ($i = 0; $i -lt $Values.Count; $i++) { $Values[$i] / $Others[$i] })
}

# Runs a script block with a new node, which it gets as its argument.
function Use-Node([string] $Folder, [switch] $Tls, [scriptblock] $Script) {
    $node = New-KvCluster bench -Count 1 -Path "$Folder/cluster" -Tls:$Tls
    try {
        $node | Start-KvNode -TimeoutSec 120
        $null = $node | Connect-KvCluster -OperationTimeoutSeconds 300
        & $Script $node
    }
    finally { Remove-KvCluster -Path "$Folder/cluster" -Force -Confirm:$false }
}
