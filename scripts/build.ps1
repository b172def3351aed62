#!/usr/bin/env pwsh
# Builds all deliverables: kvnode and kvctl in artifacts/kvnode, and artifacts/Kv/Kv.psd1. Prints and writes nothing if they are
# current. To force a build, delete artifacts/build.
# -Quick does not compile kvctl to native code. On Windows, no build does.
param([switch] $Quick)
$ErrorActionPreference = 'Stop'
if ($env:OS -ne 'Windows_NT') {
    & "$PSScriptRoot/build.sh" @(if ($Quick) { '--quick' })
    exit $LASTEXITCODE
}

# The steps are those of build.sh, which explains them.
$root = Split-Path -Parent $PSScriptRoot
$state = "$root/artifacts/build"

function Get-Checksum($Items = ((Get-Content "$PSScriptRoot/dev/build-inputs.txt") -notlike '#*' | ForEach-Object { Get-Item "$root/$_" })) {
    foreach ($item in $Items) {
        if ($item.Name -match '^(bin|obj|.*\.kv)$') { continue }
        if ($item.PSIsContainer) { Get-Checksum @(Get-ChildItem -LiteralPath $item.FullName) }
        else { "$((Get-FileHash -LiteralPath $item.FullName).Hash) $($item.FullName.Substring($root.Length + 1))" }
    }
}

function Test-Current {
    (Test-Path "$state/complete") -and "$(Get-Checksum)" -ceq "$(Get-Content "$state/sources")" -and
    -not (Get-Content "$state/outputs" | Where-Object { -not (Test-Path "$root/artifacts/$_") })
}

function Update-BackdatedSource {
    if (-not (Test-Path "$state/sources")) { return }
    $previous = Get-Content "$state/sources"
    foreach ($line in $sources | Where-Object { $_ -cnotin $previous }) {
        $file = Get-Item -LiteralPath "$root/$(($line -split ' ', 2)[1])"
        if ($file.LastWriteTimeUtc -le (Get-Item "$state/sources").LastWriteTimeUtc) { $file.LastWriteTimeUtc = [datetime]::UtcNow }
    }
}

function Publish-Project([string] $Title, [string] $Name, [string] $Folder) {
    Write-Output "  ${Title}: started"
    dotnet publish "$root/$Name/$(Split-Path -Leaf $Name).csproj" -c Release -o "$state/new/$Folder" -v quiet --nologo
    if ($LASTEXITCODE -ne 0) { exit $LASTEXITCODE }
    Write-Output "  ${Title}: done after $([int] $clock.Elapsed.TotalSeconds) s"
}

function Move-Output {
    Get-Content "$state/outputs" -ErrorAction Ignore |
        Where-Object { (Test-Path "$root/artifacts/$_") -and -not (Test-Path "$state/new/$_") } |
        ForEach-Object { Remove-Item "$root/artifacts/$_" }
    Get-ChildItem "$state/new" -Recurse -File -Name | Set-Content "$state/outputs"
    foreach ($file in Get-Content "$state/outputs") {
        $target = "$root/artifacts/$file"
        # Windows cannot replace a file that is in use, such as a module that a session has imported.
        if ((Test-Path $target) -and (Get-FileHash $target).Hash -eq (Get-FileHash "$state/new/$file").Hash) { continue }
        $null = New-Item -ItemType Directory -Force (Split-Path -Parent $target)
        Move-Item "$state/new/$file" $target -Force
    }
}

if (Test-Current) { exit 0 }
$lock = [Threading.Mutex]::new($false, 'Kv.Build')
# The wait also acquires a mutex whose owner was killed.
try { $null = $lock.WaitOne() } catch [Threading.AbandonedMutexException] { }
try {
    if (Test-Current) { exit 0 }
    if (-not (Get-Command dotnet -ErrorAction Ignore)) { throw 'Install the .NET SDK 10 first: https://dotnet.microsoft.com/download' }
    Write-Output 'building Kv; the first build takes a few minutes'
    $clock = [Diagnostics.Stopwatch]::StartNew()
    "$state/complete", "$state/new" | Where-Object { Test-Path $_ } | Remove-Item -Recurse
    $sources = Get-Checksum
    Update-BackdatedSource
    Publish-Project kvnode Node.CSharp kvnode
    Publish-Project kvctl Clients/Ctl.CSharp kvnode
    Copy-Item "$state/new/kvnode/kvctl.exe" "$state/new/kvnode/etcdctl.exe"
    Publish-Project 'PowerShell module' PSModule Kv
    Move-Output
    Set-Content "$state/sources" $sources -Encoding UTF8
    $null = New-Item "$state/complete"
    Write-Output 'built artifacts/kvnode/kvnode, artifacts/kvnode/kvctl and artifacts/Kv/Kv.psd1'
}
finally { $lock.ReleaseMutex() }
