#!/usr/bin/env bash
# Builds the current sources and measures them (tests/Benchmarks). KVNODE selects another kvnode.
#   scripts/bench.sh [OPTION...]        kvnode and the etcd from Debian 13: results, ratios and targets
#   scripts/bench.sh load [NAME ...]    one difficult load, for a minute or more; without a name, lists them
#   scripts/bench.sh step [-Rounds N]   the module: a pipeline step, the import and a call in a loop, next to Invoke-RestMethod
#   scripts/bench.sh keys [-Counts N,N] every cmdlet for keys at 1, 1,000 and 100,000 keys, next to kvctl and Kv.Client
#   scripts/bench.sh core [OPTION...]   the core alone, with the options of BenchmarkDotNet
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)

build() { # project; sets program
  dotnet build "$root/tests/Benchmarks/$1" -c Release -v quiet --nologo -clp:NoSummary >&2
  program=$root/tests/Benchmarks/$1/bin/Release/net11.0/$1.dll
}

precompile() { # module
  dotnet build "$root/scripts/dev/Precompile.proj" -p:Module="$1" -v quiet --nologo -clp:NoSummary >&2
}

# Measures the module as users have it: precompiled, and in the official build of PowerShell. The .NET tool is not precompiled.
measure_module() { # script, arguments...
  "$root/scripts/build.sh" >&2
  "$root/scripts/dev/install.sh" pwsh >&2
  folder=$(mktemp -d)
  trap 'rm -rf "$folder"' EXIT
  cp -r "$root/artifacts/Kv" "$folder"
  ln -s "$root/artifacts/kvnode" "$folder"
  precompile "$folder/Kv"
  KV_CLUSTER_HOME=$folder/home POWERSHELL_TELEMETRY_OPTOUT=1 POWERSHELL_UPDATECHECK=Off "$root/artifacts/pwsh/bin/pwsh" -NoProfile \
    -File "$root/tests/Benchmarks/Module/$1" -Module "$folder/Kv/Kv.psd1" -Folder "$folder" "${@:2}"
}

case "${1:-}" in
  core)
    build Core.Benchmarks
    cd "$root"
    exec dotnet "$program" "${@:2}"
    ;;
  step)
    "$root/scripts/dev/install.sh" previous >&2
    # A release ships precompiled, like the module that it is compared with.
    previous=$root/artifacts/previous/0.8.0-precompiled
    mkdir -p "$previous" && cp -r "$root/artifacts/previous/0.8.0/Kv" "$previous"
    precompile "$previous/Kv"
    measure_module step.ps1 -Previous "$previous/Kv/Kv.psd1" "${@:2}"
    ;;
  keys)
    build Client.Bench
    measure_module keys.ps1 -Client "$program" "${@:2}"
    ;;
  load)
    [ -n "${KVNODE:-}" ] || "$root/scripts/build.sh" >&2
    "$root/scripts/dev/install.sh" etcd >&2
    build Bench
    exec dotnet "$program" "$@"
    ;;
  --help)
    sed -n '2,7s/^# //p' "$0"
    build Bench
    exec dotnet "$program" "$root" --help
    ;;
  *)
    [ -n "${KVNODE:-}" ] || "$root/scripts/build.sh" >&2
    "$root/scripts/dev/install.sh" etcd
    build Bench
    exec dotnet "$program" "$root" "$@"
    ;;
esac
