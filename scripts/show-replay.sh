#!/usr/bin/env bash
# Records and replays a leader crash: runs three nodes under load, kills the leader with SIGKILL, and merges the recordings of all
# three nodes into one timeline.
# usage: show-replay.sh [DIR]     (default: artifacts/replay, which is deleted first)
# Uses ports from REPLAY_PORT (default 24790) on.
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
dir=${1:-$root/artifacts/replay}
port=${REPLAY_PORT:-24790}
kvnode=$root/artifacts/kvnode/kvnode
"$root/scripts/build.sh" --quick >&2
. "$root/scripts/dev/dotnet-root.sh"
[ $# -gt 0 ] || rm -rf "$dir"
[ -z "$(ls -A "$dir" 2>/dev/null)" ] || { echo "show-replay.sh: $dir is not empty; specify a new directory" >&2; exit 1; }
mkdir -p "$dir"

pid=()
trap 'kill "${pid[@]}" 2>/dev/null || true; wait 2>/dev/null || true' EXIT
url() { echo "http://127.0.0.1:$((port + 2 * $1))"; }
peer() { echo "http://127.0.0.1:$((port + 2 * $1 + 1))"; }
for n in 1 2 3; do
  "$kvnode" --name "node$n" --data-dir "$dir/node$n" \
    --listen-client-urls "$(url $n)" --advertise-client-urls "$(url $n)" \
    --listen-peer-urls "$(peer $n)" --initial-advertise-peer-urls "$(peer $n)" \
    --initial-cluster "node1=$(peer 1),node2=$(peer 2),node3=$(peer 3)" >"$dir/node$n.log" 2>&1 &
  pid[$n]=$!
done

call() { curl -sf -m 5 "$(url "$1")/v3/$2" -d "$3"; }
# Puts $2 keys through node $1, and retries each while there is no leader.
fill() {
  for i in $(seq "$2"); do
    until call "$1" kv/put "{\"key\":\"$(printf 'key%s' "$i" | base64)\",\"value\":\"dmFsdWU=\"}" >/dev/null; do sleep 0.1; done
  done
}
id() { # field "$2" of the status of node $1
  call "$1" maintenance/status '{}' | grep -o "\"$2\":\"[0-9]*\"" | grep -o '[0-9]*' || true
}
leader() { # the number of the leader, according to node $1
  local leads
  leads=$(id "$1" leader)
  for n in "${!pid[@]}"; do
    if [ "$(id "$n" member_id)" = "$leads" ]; then echo "$n"; fi
  done
}

fill 1 30
dead=$(leader 1)
survivor=$((dead % 3 + 1))
echo "killing the leader node$dead at $(date -u +%FT%TZ)" >&2
kill -KILL "${pid[$dead]}"
wait "${pid[$dead]}" 2>/dev/null || true
unset "pid[$dead]"
fill "$survivor" 30
echo "node$(leader "$survivor") is the new leader; 30 more writes succeeded" >&2
sleep 1
kill -TERM "${pid[@]}"
wait "${pid[@]}" 2>/dev/null || true

echo "+ kvnode replay $dir" >&2
"$kvnode" replay "$dir"
