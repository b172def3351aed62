#!/usr/bin/env bash
# Runs Pester files, or a built xunit project, on a new Wine machine. Run "scripts/dev/install.sh wine" and build.sh first.
# usage: run.sh REPORT PATH...     paths are relative to the repository; options of xunit may follow a project
set -euo pipefail
report=$(realpath "${1:?usage: run.sh REPORT PATH...}")
cd "$(dirname "$0")/../../../.."
tests=$2/bin/Release/net11.0/${2##*/}
if [ -e "$tests.dll" ]; then
  # There is no SDK for dotnet test, so the test program runs directly. Its copy must be in the repository.
  copy=artifacts/windows/${2##*/}
  rm -rf "$copy" && cp -r "${tests%/*}" "$copy"
  dotnet msbuild tests/EndToEnd/Windows/Wine/Packages.proj -v:quiet -t:Launcher -p:Folder="$PWD/$copy" -p:Program="${2##*/}"
fi
wine=$PWD/artifacts/wine/usr/lib/wine
work=$(mktemp -d)
# Debian's Wine crashes if TMPDIR is set.
unset TMPDIR DISPLAY WAYLAND_DISPLAY "${!DOTNET_ROOT@}" DOTNET_HOST_PATH KVNODE
export HOME=$work WINEPREFIX=$work/machine WINEDEBUG=-all LC_ALL=C.UTF-8 NO_COLOR=1
export POWERSHELL_TELEMETRY_OPTOUT=1 POWERSHELL_UPDATECHECK=Off
[ -z "${TEST_NODE_LOGS:-}" ] || TEST_NODE_LOGS=Z:$TEST_NODE_LOGS

clean_up() {
  "$wine/wineserver" -k || true
  "$wine/wineserver" -w
  # This file names the folder of the server's socket.
  if socket=$(grep -aoE 'wine-\w{6}' "$WINEPREFIX/wineserver" 2>/dev/null); then rm -rf "/tmp/$socket"; fi
  rm -rf "$work"
}
trap clean_up EXIT

# Without the overrides, Wine offers to download Mono and Gecko.
WINEDLLOVERRIDES=mscoree,mshtml= "$wine/wine64" wineboot --init
# Wine has no ICU, and sometimes drops a connection when a pool thread exits. It loses the AVX-512 registers of a
# thread that the garbage collector suspends, which corrupts data. Services get their variables from the registry.
for variable in DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 DOTNET_EnableWriteXorExecute=0 DOTNET_ThreadPool_ThreadsToKeepAlive=1000 \
  DOTNET_EnableAVX512=0 DOTNET_ROLL_FORWARD=Major 'DOTNET_ROOT=C:\Program Files\dotnet'; do
  "$wine/wine64" reg add 'HKLM\System\CurrentControlSet\Control\Session Manager\Environment' /v "${variable%=*}" /d "${variable#*=}" /f >/dev/null
done
# Shut down: after the first boot, new services are found only intermittently.
"$wine/wineserver" -k || true
"$wine/wineserver" -w
ln -s "$PWD"/artifacts/windows/{dotnet,pwsh} "$WINEPREFIX/drive_c/Program Files"
export WINEPATH='C:\Program Files\pwsh'

if [ -e "$tests.dll" ]; then
  omitted=()
  for trait in Needs=linux Wine=unsupported Runs=alone Tier={faults,interop,system,packages,long}; do omitted+=(-trait- "$trait"); done
  export KVNODE=Z:$PWD/artifacts/windows/kvnode/kvnode.exe
  "$wine/wine64" "$copy/${2##*/}.exe" "${omitted[@]}" -result-trx "Z:$report" "${@:3}"
  exit
fi

# The specs expect a built repository. The space in its path exposes missing quotes.
copy="$WINEPREFIX/drive_c/kv sources"
mkdir -p "$copy/artifacts"
cp -r --parents README.md PSModule/{Kv.Extension,Remote/Steps,Startup/*.psm1,*.ps*} deploy docs scripts \
  tests/{EndToEnd/{Pester,Windows},Support/Harness/{Ports.cs,Relay.cs,timeouts.ps1},testdata} "$copy"
cp -rL artifacts/windows/{kvnode,Kv,Pester} "$copy/artifacts"
echo 'exit 0' >"$copy/scripts/build.ps1"
cd "$copy"

# Without a terminal, PowerShell does nothing and exits with 0. So it gets one, and has to write the report.
rm -f "$report"
command=("$wine/wine64" 'C:\Program Files\pwsh\pwsh.exe' -NoProfile -NonInteractive -File scripts/dev/test-module.ps1 -Wine
  -ResultPath "Z:$report" "${@:2}")
SHELL=$BASH timeout --foreground --verbose 1h script -qec "${command[*]@Q} >&3 2>&3" /dev/null 3>&1 >/dev/null </dev/null
[ -s "$report" ] || { echo "run.sh: PowerShell wrote no report" >&2; exit 1; }
