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

function Invoke-Cache {
    dotnet msbuild "$PSScriptRoot/dev/BuildCache.proj" -nologo '-v:quiet' '-tl:off' '-p:Kind=full' @args
    if ($LASTEXITCODE -ne 0) { exit $LASTEXITCODE }
}

function Publish-Project([string] $Title, [string] $Name, [string] $Folder) {
    Write-Output "  ${Title}: started"
    dotnet publish "$root/$Name/$(Split-Path -Leaf $Name).csproj" -c Release -o "$state/new/$Folder" -v quiet --nologo
    if ($LASTEXITCODE -ne 0) { exit $LASTEXITCODE }
    Write-Output "  ${Title}: done after $([int] $clock.Elapsed.TotalSeconds) s"
}

$lock = [Threading.Mutex]::new($false, 'Kv.Build')
# The wait also acquires a mutex whose owner was killed.
try { $null = $lock.WaitOne() } catch [Threading.AbandonedMutexException] { }
try {
    if (-not (Get-Command dotnet -ErrorAction Ignore)) { throw 'Install the .NET SDK 11 first: https://dotnet.microsoft.com/download' }
    if ((Invoke-Cache '-t:Begin' '-getProperty:IsCurrent') -contains 'true') { exit 0 }
    Write-Output 'building Kv; the first build takes a few minutes'
    $clock = [Diagnostics.Stopwatch]::StartNew()
    Publish-Project kvnode Node.CSharp kvnode
    Publish-Project kvctl Clients/Ctl.CSharp kvnode
    Copy-Item "$state/new/kvnode/kvctl.exe" "$state/new/kvnode/etcdctl.exe"
    Publish-Project 'PowerShell module' PSModule Kv
    Invoke-Cache '-t:Finish'
    Write-Output 'built artifacts/kvnode/kvnode, artifacts/kvnode/kvctl and artifacts/Kv/Kv.psd1'
}
finally { $lock.ReleaseMutex() }
