#!/usr/bin/env pwsh
# Builds all deliverables: kvnode and kvctl in artifacts/kvnode, and artifacts/Kv/Kv.psd1.
$ErrorActionPreference = 'Stop'
$root = Split-Path -Parent $PSScriptRoot
Write-Output 'building kvnode, kvctl and the PowerShell module; the first build takes a minute or two'
dotnet publish "$root/Node.CSharp/Node.CSharp.csproj" -c Release -o "$root/artifacts/kvnode" -v quiet --nologo
if ($LASTEXITCODE -ne 0) { exit $LASTEXITCODE }
if ($env:OS -eq 'Windows_NT') {
    dotnet publish "$root/Ctl.CSharp/Ctl.CSharp.csproj" -c Release -o "$root/artifacts/kvnode" -v quiet --nologo
    Copy-Item "$root/artifacts/kvnode/kvctl.exe" "$root/artifacts/kvnode/etcdctl.exe"
}
else { & "$PSScriptRoot/dev/publish-kvctl.sh" "$root/artifacts/kvnode" }
if ($LASTEXITCODE -ne 0) { exit $LASTEXITCODE }
dotnet publish "$root/PSModule/PSModule.csproj" -c Release -o "$root/artifacts/Kv" -v quiet --nologo
if ($LASTEXITCODE -ne 0) { exit $LASTEXITCODE }
Write-Output 'built artifacts/kvnode/kvnode, artifacts/kvnode/kvctl and artifacts/Kv/Kv.psd1'
