#!/usr/bin/env bash
# Builds all deliverables: kvnode and kvctl in artifacts/kvnode, and artifacts/Kv/Kv.psd1.
set -euo pipefail
cd "$(dirname "$0")/.."
echo "building kvnode, kvctl and the PowerShell module; the first build takes a minute or two"
dotnet publish Node.CSharp/Node.CSharp.csproj -c Release -o artifacts/kvnode -v quiet --nologo
scripts/dev/publish-kvctl.sh artifacts/kvnode
dotnet publish PSModule/PSModule.csproj -c Release -o artifacts/Kv -v quiet --nologo
echo "built artifacts/kvnode/kvnode, artifacts/kvnode/kvctl and artifacts/Kv/Kv.psd1"
