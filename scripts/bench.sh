#!/usr/bin/env bash
# Compares kvnode with the etcd from Debian 13 on this machine and disk: results, ratios and targets.
# usage: bench.sh --help
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
[ -n "${KVNODE:-}" ] || "$root/scripts/build.sh" >&2
"$root/scripts/fetch-etcd.sh"
dotnet build "$root/tests/Bench" -c Release -v quiet --nologo -clp:NoSummary >&2
exec dotnet "$root/tests/Bench/bin/Release/net10.0/Bench.dll" "$root" "$@"
