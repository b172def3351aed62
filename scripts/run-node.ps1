#!/usr/bin/env pwsh
# Runs one node in the foreground with the given flags. Without flags, runs a single node on 127.0.0.1:2379/2380
# with its data in default.kv and the v2 API enabled. Builds kvnode first if necessary.
$ErrorActionPreference = 'Stop'
$root = Split-Path -Parent $PSScriptRoot
$name = if ($env:OS -eq 'Windows_NT') { 'kvnode.exe' } else { 'kvnode' }
$node = Join-Path $root "artifacts/kvnode/$name"
& "$root/scripts/build.ps1" -Quick
if ($LASTEXITCODE -ne 0) { exit $LASTEXITCODE }
# PowerShell passes a list such as a=URL,b=URL as an array. Without the type, a single flag would be splatted letter by letter.
[string[]] $flags = if ($args.Count -gt 0) { $args | ForEach-Object { $_ -join ',' } } else { '--enable-v2' }
& $node @flags
exit $LASTEXITCODE
