#!/usr/bin/env bash
# Builds the current sources and measures them (tests/Benchmarks). KVNODE selects another kvnode.
#   scripts/bench.sh [OPTION...]        kvnode and the etcd from Debian 13: results, ratios and targets
#   scripts/bench.sh load [NAME ...]    one difficult load, for a minute or more; without a name, lists them
#   scripts/bench.sh module             the module, or the one in KV_MODULE: import, requests, pipes, files
#   scripts/bench.sh core [OPTION...]   the core alone, with the options of BenchmarkDotNet
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
export DOTNET_ROLL_FORWARD=Major # "dotnet pwsh" is built for .NET 10.

build() { # project; sets program
  dotnet build "$root/tests/Benchmarks/$1" -c Release -v quiet --nologo -clp:NoSummary >&2
  program=$root/tests/Benchmarks/$1/bin/Release/net11.0/$1.dll
}

case "${1:-}" in
  core)
    build Core.Benchmarks
    cd "$root"
    exec dotnet "$program" "${@:2}"
    ;;
  module)
    "$root/scripts/build.sh" >&2
    build PSModule.Bench
    folder=$(mktemp -d)
    trap 'rm -rf "$folder"' EXIT
    dotnet "$program" "${KV_MODULE:-$root/artifacts/Kv/Kv.psd1}" \
      "${KVNODE:-$root/artifacts/kvnode/kvnode}" "$folder/bench"
    ;;
  load)
    [ -n "${KVNODE:-}" ] || "$root/scripts/build.sh" >&2
    "$root/scripts/dev/install.sh" etcd >&2
    build Bench
    exec dotnet "$program" "$@"
    ;;
  --help)
    sed -n '2,6s/^# //p' "$0"
    build Bench
    exec dotnet "$program" "$root" --help
    ;;
  *)
    [ -n "${KVNODE:-}" ] || "$root/scripts/build.sh" >&2
    "$root/scripts/dev/install.sh" etcd
    (cd "$root" && dotnet tool restore >/dev/null)
    build Bench
    exec dotnet "$program" "$root" "$@"
    ;;
esac
