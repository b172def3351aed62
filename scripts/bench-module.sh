#!/usr/bin/env bash
# Measures the PowerShell module: import, a single request, piped keys, streamed output, and files. Takes half a minute.
set -euo pipefail
cd "$(dirname "$0")/.."
scripts/build.sh
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
dotnet build tests/PSModule.Bench -c Release -v quiet --nologo -clp:NoSummary
dotnet tests/PSModule.Bench/bin/Release/net10.0/PSModule.Bench.dll \
  "$PWD/artifacts/Kv/Kv.psd1" "$PWD/artifacts/kvnode/kvnode" "$folder/bench"
