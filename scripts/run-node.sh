#!/usr/bin/env bash
# Runs one node in the foreground with the given flags. Without flags, runs a single node on 127.0.0.1:2379/2380
# with its data in default.kv and the v2 API enabled. Builds kvnode first if necessary.
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
"$root/scripts/build.sh" --quick >&2
. "$root/scripts/dev/dotnet-root.sh"
[ $# -gt 0 ] || set -- --enable-v2
exec "$root/artifacts/kvnode/kvnode" "$@"
