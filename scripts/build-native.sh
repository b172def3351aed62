#!/usr/bin/env bash
# Builds kvnode and kvctl as native programs for this system, in artifacts/kvnode-native. They need no .NET, and an idle node needs
# half the memory. Requires clang or gcc.
set -euo pipefail
cd "$(dirname "$0")/.."
compiler=$(command -v clang || command -v gcc) || { echo "build-native.sh: install clang or gcc first" >&2; exit 1; }
. scripts/dev/compilers.sh
dir=artifacts/kvnode-native
echo "building the native kvnode and kvctl; this takes several minutes"
dotnet publish Node.CSharp/Node.CSharp.csproj -c Release -o $dir -v quiet --nologo -p:AsNative=true -p:CppCompilerAndLinker="$compiler"
scripts/dev/publish-kvctl.sh $dir "" --self-contained
rm -f $dir/*.{dbg,json,xml}
echo "built $dir/kvnode and $dir/kvctl"
