#!/usr/bin/env bash
# Publishes kvctl to DIR, also under the name etcdctl. If this machine has a C compiler and the RID is its own, the result is native
# code, which starts in a tenth of the time. Otherwise it consists of .NET assemblies.
# usage: publish-kvctl.sh DIR [RID] [dotnet publish options...]
set -euo pipefail
cd "$(dirname "$0")/../.."
dir=${1:?usage: publish-kvctl.sh DIR [RID] [dotnet publish options...]}
here=linux-$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')
[ "$(uname -s)" = Linux ] || here=osx-$(uname -m | sed 's/x86_64/x64/')
rid=${2:-$here}
publish=(dotnet publish Ctl.CSharp/Ctl.CSharp.csproj -c Release -v quiet --nologo -o "$dir" -r "$rid" -p:UseCurrentRuntimeIdentifier=false)
compiler=$(command -v clang || command -v gcc || true)
# Debug symbols would take a quarter of the time, and are not shipped.
native=(-p:PublishAot=true -p:CppCompilerAndLinker="$compiler" -p:NativeDebugSymbols=false)
if [ "$rid" != "$here" ] || [ -z "$compiler" ]; then
  "${publish[@]}" "${@:3}"
elif ! "${publish[@]}" "${native[@]}"; then
  echo "warning: the native build of kvctl failed; building it as a .NET program, which starts more slowly" >&2
  "${publish[@]}" "${@:3}"
fi
rm -f "$dir/kvctl.dbg"
if [ -e "$dir/kvctl.exe" ]; then ln -f "$dir/kvctl.exe" "$dir/etcdctl.exe"; else ln -sf kvctl "$dir/etcdctl"; fi
