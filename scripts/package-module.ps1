#!/usr/bin/env pwsh
# Creates the PowerShell module's package in the format of the PowerShell Gallery, including platform-independent kvnode and kvctl:
# artifacts/packages/Kv.VERSION.nupkg.
#   package-module.ps1 [-Install]      -Install also installs it for the current user, and precompiles it only for this system
#Requires -Version 7.4
param([switch] $Install)
$ErrorActionPreference = 'Stop'
$PSNativeCommandUseErrorActionPreference = $true
$root = Split-Path -Parent $PSScriptRoot
$packages = New-Item -ItemType Directory -Force "$root/artifacts/packages"
$module = "$root/artifacts/package/Kv"
if (Test-Path $module) { Remove-Item $module -Recurse }
$quiet = '-c', 'Release', '-v', 'quiet', '--nologo'
dotnet publish "$root/PSModule/PSModule.csproj" @quiet -o $module
dotnet build @quiet "-p:Module=$module" "-p:AllSystems=$(-not $Install)" "$PSScriptRoot/dev/Precompile.proj"
dotnet publish "$root/Node.CSharp/Node.CSharp.csproj" @quiet -p:AsTool=true -p:UseAppHost=false -o "$module/kvnode"
# kvctl.exe is for Windows, and the script kvctl for other systems.
dotnet publish "$root/Clients/Ctl.CSharp/Ctl.CSharp.csproj" @quiet -p:AsTool=true -r win-x64 -o "$module/kvnode"
[System.IO.File]::WriteAllText("$module/kvnode/kvctl", "#!/bin/sh`nexec dotnet `"`${0%/*}/kvctl.dll`" `"`$@`"`n")
$package = Compress-PSResource $module $packages -PassThru
# Installing restores the permissions in the package, but creating it does not store them.
$archive = [System.IO.Compression.ZipFile]::Open($package.FullName, 'Update')
$archive.GetEntry('kvnode/kvctl').ExternalAttributes = [Convert]::ToInt32('100755', 8) -shl 16
$archive.Dispose()
Remove-Item "$root/artifacts/package" -Recurse
Write-Output "created artifacts/packages/$($package.Name)"

if ($Install) {
    $repository = "Kv-$PID"
    Register-PSResourceRepository $repository -Uri $packages -Trusted
    try { Install-PSResource Kv -Repository $repository -Reinstall }
    finally { Unregister-PSResourceRepository $repository }
    Write-Output 'installed the module Kv'
}
