#!/usr/bin/env bash
# Publishes kvctl to DIR, also under the name etcdctl. If this machine has a C compiler and the RID is its own, the result is native
# code, which starts in a tenth of the time. Otherwise it consists of .NET assemblies.
# usage: publish-kvctl.sh DIR [RID] [dotnet publish options...]
#   KV_NATIVE=0      never compile to native code
#   KV_SYSROOT=DIR   link with the C library in DIR/usr/lib64, so that kvctl runs on systems older than this one
set -euo pipefail
cd "$(dirname "$0")/../.."
dir=${1:?usage: publish-kvctl.sh DIR [RID] [dotnet publish options...]}
case $(uname -s)-$(ldd /bin/sh 2>&1) in
  Linux-*musl*) here=linux-musl ;;
  Linux-*) here=linux ;;
  *) here=osx ;;
esac
here+=-$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')
rid=${2:-$here}
publish=(dotnet publish Clients/Ctl.CSharp/Ctl.CSharp.csproj -c Release -v quiet --nologo -o "$dir" -r "$rid" -p:UseCurrentRuntimeIdentifier=false)
compiler=$(command -v clang || command -v gcc || true)
# With another C library, clang no longer finds libgcc.
[ -z "${KV_SYSROOT:-}" ] || compiler=gcc
# Debug symbols would take a quarter of the time, and are not shipped.
native=(-p:PublishAot=true -p:CppCompilerAndLinker="$compiler" -p:NativeDebugSymbols=false)
# The SDK does not link again when only the C library has changed.
rm -f Clients/Ctl.CSharp/bin/native/Release/*/"$rid"/native/kvctl
if [ "$rid" != "$here" ] || [ -z "$compiler" ] || [ "${KV_NATIVE:-}" = 0 ]; then
  "${publish[@]}" "${@:3}"
elif ! "${publish[@]}" "${native[@]}"; then
  [ "${STRICT_BUILD:-}" != 1 ] || exit 1
  echo "warning: the native build of kvctl failed; building it as a .NET program, which starts more slowly" >&2
  "${publish[@]}" "${@:3}"
fi
rm -f "$dir/kvctl.dbg"
if [ -e "$dir/kvctl.exe" ]; then ln -f "$dir/kvctl.exe" "$dir/etcdctl.exe"; else ln -sf kvctl "$dir/etcdctl"; fi
