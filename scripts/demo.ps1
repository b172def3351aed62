#!/usr/bin/env pwsh
# A tour of Kv on this machine: a cluster of three nodes with TLS and users, a lease, a lock, a watch in a job, a transaction,
# earlier revisions, a snapshot and a cluster restored from it. about_Kv_Demo has the same steps. All files are in Path and are
# removed at the end; -Keep keeps them and leaves the nodes running.
param([string] $Path, [switch] $Keep)
$ErrorActionPreference = 'Stop'
if (-not (Get-Command New-KvCluster -ErrorAction SilentlyContinue)) {
    & "$PSScriptRoot/build.ps1" -Quick
    if ($LASTEXITCODE -ne 0) { exit $LASTEXITCODE }
    Import-Module "$PSScriptRoot/../artifacts/Kv/Kv.psd1"
}

if (-not $Path) { $Path = [System.IO.Path]::Combine([System.IO.Path]::GetTempPath(), "kv-demo-$([guid]::NewGuid().ToString('N').Substring(0, 8))") }
# .NET resolves relative paths against another directory than PowerShell does.
$Path = $ExecutionContext.SessionState.Path.GetUnresolvedProviderPathFromPSPath($Path)
if (Get-ChildItem -LiteralPath $Path -Force -ErrorAction Ignore) { throw "$Path is not empty, and the demo would delete it. Specify a new folder." }
$number = 0
function Step([string] $Title) {
    $script:number++
    "`n$($script:number). $Title" | Out-Host
}

try {
    Step 'Create a cluster of three nodes with TLS'
    $nodes = New-KvCluster demo -Count 3 -Tls -Path "$Path/demo"
    $nodes | Start-KvNode -PassThru | Out-Host
    $nodes | Wait-KvCluster | Out-Host
    $nodes | Connect-KvCluster | Out-Host

    Step 'Add users: root has all permissions, anna only those under app/'
    $secret = [securestring]::new()
    'correct horse'.ToCharArray() | ForEach-Object { $secret.AppendChar($_) }
    New-KvUser root $secret | Out-Null
    Grant-KvRole -Role root -UserName root
    New-KvUser anna $secret | Out-Null
    New-KvRole app | Out-Null
    Grant-KvPermission -Role app -Prefix app/ -Access ReadWrite
    Grant-KvRole -Role app -UserName anna
    Enable-KvAuthentication -Confirm:$false
    $root = $nodes | Connect-KvCluster -Credential ([pscredential]::new('root', $secret)) -NoDefault
    $nodes | Connect-KvCluster -Credential ([pscredential]::new('anna', $secret)) | Out-Null
    Get-KvUser -Connection $root | Out-Host
    try { Set-KvKey secret 1 } catch { "a key that anna may not write: $($_.FullyQualifiedErrorId)" | Out-Host }

    Step 'Write keys, and read earlier values'
    1..5 | ForEach-Object { Set-KvKey "app/job/$_" "queued" }
    $before = (Set-KvKey app/job/1 running -PassThru).ModRevision - 1
    Get-KvKey -Prefix app/job/ | Out-Host
    Get-KvKey app/job/1 -Revision $before | Out-Host
    Get-KvKeyHistory app/job/1 | Out-Host

    Step 'Watch all further changes in a job'
    $job = Watch-KvKey -Prefix app/ -First 4 -AsJob

    Step 'Attach a key to a lease: it is deleted when the lease ends'
    $lease = New-KvLease 60
    Set-KvKey app/worker/7 busy -LeaseId $lease.LeaseId
    $lease | Get-KvLease -IncludeKey | Out-Host
    $lease | Remove-KvLease -Confirm:$false

    Step 'Run a script with a lock'
    Use-KvLock app/deploy { Set-KvKey app/version 8 }

    Step 'Use a transaction to take a job only if it is free'
    $free = New-KvCompare app/job/2 -Value queued
    $take = New-KvOperation Put app/job/2 anna
    Invoke-KvTransaction -If $free -Then $take | Out-Host
    Invoke-KvTransaction -If $free -Then $take | Out-Host

    Step 'Show the changes that the watch received'
    $job | Wait-Job | Receive-Job | Out-Host

    Step 'Save a snapshot, and create a new cluster from it'
    Save-KvSnapshot "$Path/demo.db" -Connection $root | Out-Host
    $copy = New-KvCluster copy -Count 1 -Path "$Path/copy"
    $copy | Restore-KvSnapshot "$Path/demo.db" -Confirm:$false
    $copy | Start-KvNode -PassThru | Out-Host
    $anna = $copy | Connect-KvCluster -Credential ([pscredential]::new('anna', $secret)) -NoDefault
    Get-KvKey -Prefix app/ -Connection $anna | Out-Host

    Step 'Kill the leader'
    (Get-KvMember -Connection $root | Where-Object IsLeader).Name | ForEach-Object { Stop-KvNode $_ -Path "$Path/demo" -Force }
    do { Set-KvKey app/survived yes -ErrorAction SilentlyContinue -ErrorVariable failure -WarningAction SilentlyContinue } while ($failure)
    Get-KvClusterStatus -Connection $root -WarningAction SilentlyContinue | Out-Host
}
finally {
    if ($Keep) {
        "All files are in $Path; Get-KvNode lists the nodes." | Out-Host
    }
    else {
        Get-KvConnection | Disconnect-KvCluster
        foreach ($cluster in "$Path/demo", "$Path/copy") {
            if ([System.IO.File]::Exists("$cluster/cluster.json")) { Remove-KvCluster -Path $cluster -Force -Confirm:$false }
        }

        if ([System.IO.Directory]::Exists($Path)) { [System.IO.Directory]::Delete($Path, $true) }
    }
}
