#!/usr/bin/env pwsh
# Runs a cluster of three nodes on this machine, with client ports 2379, 22379 and 32379, and the peer port one above each.
# Data is stored in Path. Ctrl-C stops all nodes. If 2379 is in use when Path is created, the first node uses 12379.
param([string] $Path = 'cluster.kv')
$ErrorActionPreference = 'Stop'
$root = Split-Path -Parent $PSScriptRoot
$name = if ($env:OS -eq 'Windows_NT') { 'kvnode.exe' } else { 'kvnode' }
$node = Join-Path $root "artifacts/kvnode/$name"
& "$root/scripts/build.ps1" -Quick
if ($LASTEXITCODE -ne 0) { exit $LASTEXITCODE }
# The nodes understand neither ~ nor PowerShell's drives.
$Path = $ExecutionContext.SessionState.Path.GetUnresolvedProviderPathFromPSPath($Path)
$null = [IO.Directory]::CreateDirectory($Path)

function Test-Port([int] $Port) {
    $client = [Net.Sockets.TcpClient]::new()
    try { $client.Connect('127.0.0.1', $Port); $true } catch { $false } finally { $client.Dispose() }
}

# Save the first port, since members keep their addresses.
$choice = Join-Path $Path 'first-port'
if (-not (Test-Path -LiteralPath $choice)) {
    $isUsed = -not (Test-Path -LiteralPath (Join-Path $Path 'node1')) -and ((Test-Port 2379) -or (Test-Port 2380))
    Set-Content -LiteralPath $choice $(if ($isUsed) { '12' } else { '2' })
}
# A new cluster keeps up to 30 days of history. Those from before 0.5.0 have no such file, and keep all.
$retention = Join-Path $Path 'auto-compaction-retention'
if ((Test-Path -LiteralPath $retention, "$Path/node1", "$Path/node2") -notcontains $true) {
    Set-Content -LiteralPath $retention 'auto'
}
$compaction = @()
if ((Test-Path -LiteralPath $retention) -and -not (Test-Path Env:ETCD_AUTO_COMPACTION_*)) {
    $compaction = '--auto-compaction-retention', (Get-Content -Raw -LiteralPath $retention).Trim()
    if (-not $env:ETCD_QUOTA_AUTO_CLEAR) { $compaction += '--quota-auto-clear' }
}
$first = (Get-Content -LiteralPath $choice).Trim()
$ports = foreach ($prefix in $first, '22', '32') { "${prefix}379", "${prefix}380" }
foreach ($port in $ports) {
    if (Test-Port $port) { throw "Port $port is in use by another program." }
}

$cluster = "node1=http://127.0.0.1:${first}380,node2=http://127.0.0.1:22380,node3=http://127.0.0.1:32380"
$token = (Split-Path -Leaf $Path).TrimEnd('\')
$processes = foreach ($n in @(@(1, $first), @(2, '22'), @(3, '32'))) {
    $client = "http://127.0.0.1:$($n[1])379"
    $peer = "http://127.0.0.1:$($n[1])380"
    $arguments = @(
        '--name', "node$($n[0])", '--data-dir', (Join-Path $Path "node$($n[0])")
        '--listen-client-urls', $client, '--advertise-client-urls', $client
        '--listen-peer-urls', $peer, '--initial-advertise-peer-urls', $peer
        '--initial-cluster', $cluster, '--initial-cluster-token', $token) + $compaction
    # Start-Process joins the arguments without quoting them.
    $process = Start-Process -FilePath $node -ArgumentList ($arguments | ForEach-Object { "`"$_`"" }) -PassThru -NoNewWindow
    Write-Host "node$($n[0]): pid $($process.Id), clients $client, data $(Join-Path $Path "node$($n[0])")"
    $process
}
try { $processes | Wait-Process }
finally { $processes | Where-Object { -not $_.HasExited } | Stop-Process }
