#!/usr/bin/env bash
# Runs a load test of a minute or more on one kvnode and prints measurements.
# usage: load.sh watcher [SECONDS] [PUTS PER SECOND] | leases [COUNT] | idle-watchers [COUNT] | hostile [SECONDS] [PAUSE] | each-attack [SECONDS] [PAUSE] [NAME] | logins [COUNT] | growth [CLIENTS] | consoles [COUNT] | large [GB] [MEMORY] | keys [MILLIONS] [MEMORY] [VERSIONS]
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
[ -n "${KVNODE:-}" ] || "$root/scripts/build.sh" >&2
"$root/scripts/fetch-etcd.sh" "$root/artifacts/etcd34" bookworm >&2
exec dotnet run --project "$root/tests/Load" -c Release -- "$@"
