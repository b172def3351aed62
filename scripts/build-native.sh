#!/usr/bin/env bash
# Builds the native kvnode, which releases ship for Linux, and kvctl. They need no .NET. Requires clang or gcc.
# usage: build-native.sh [DIR [RID [dotnet publish options...]]]     (default: artifacts/kvnode-native, for this system)
#   KV_SYSROOT=DIR   link with the C library in DIR/usr/lib64, so that the programs run on systems older than this one
set -euo pipefail
[[ ${1:-} != -* ]] || { sed -n '3,4s/^# //p' "$0" >&2; exit 2; }
[ $# = 0 ] || dir=$(mkdir -p "$1" && cd "$1" && pwd)
cd "$(dirname "$0")/.."
dir=${dir:-artifacts/kvnode-native} rid=${2:-}
compilers=(clang gcc)
# Only crash dumps need the debug symbols, so they stay in Node.CSharp/bin.
options=(-c Release -v quiet --nologo -p:AsNative=true -p:CopyOutputSymbolsToPublishDirectory=false)
# With another C library, clang no longer finds libgcc.
[ -z "${KV_SYSROOT:-}" ] || compilers=(gcc)
if [ "$rid-$(uname -m)" = linux-arm64-x86_64 ]; then
  compilers=(aarch64-linux-gnu-gcc)
  options+=(-p:ObjCopyName=aarch64-linux-gnu-objcopy)
fi
compiler=$(command -v "${compilers[@]}" | sed -n 1p) || { echo "build-native.sh: install ${compilers[*]: -1} first" >&2; exit 1; }
. scripts/dev/compilers.sh
echo "building the native kvnode and kvctl; this takes several minutes"
scripts/dev/publish-kvctl.sh "$dir" "$rid" --self-contained
# The SDK does not link again when only the C library has changed.
rm -f Node.CSharp/bin/native/Release/*/*/native/kvnode
dotnet publish Node.CSharp/Node.CSharp.csproj -o "$dir" "${options[@]}" -p:CppCompilerAndLinker="$compiler" ${rid:+-r "$rid"} "${@:3}"
rm -f "$dir"/{kvnode.staticwebassets.endpoints.json,Kv.*.xml}
echo "built $dir/kvnode and $dir/kvctl"
