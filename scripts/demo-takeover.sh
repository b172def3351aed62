#!/usr/bin/env bash
# Replaces three etcd members by kvnode, one after another and under load (tests/EndToEnd/Torture). Prints a timeline, the longest pause
# of a write, and consistency violations seen by clients. The exit code is 0 if there were none.
#   scripts/demo-takeover.sh [--etcd PATH] [--minutes M] …     --help shows all options
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
"$root/scripts/dev/install.sh" etcd
if [ "${1:-}" = --no-build ]; then
  shift
else
  [ -n "${KVNODE:-}" ] || "$root/scripts/build.sh" >&2
  dotnet build "$root/tests/EndToEnd/Torture" -c Release -v quiet --nologo -clp:NoSummary >&2
fi
exec dotnet "$root/tests/EndToEnd/Torture/bin/Release/net11.0/Torture.dll" takeover "$@"
