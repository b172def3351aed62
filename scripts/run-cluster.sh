#!/usr/bin/env bash
# Runs a cluster of three nodes on this machine, with client ports 2379, 22379 and 32379, and the peer port one above each.
# Data is stored in DIR. Ctrl-C stops all nodes. If 2379 is in use when DIR is created, the first node uses 12379.
# usage: run-cluster.sh [DIR]     (default: cluster.kv)
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
dir=${1:-cluster.kv}
if [[ $# -gt 1 || $dir = -* ]]; then sed -n '2,4s/^# //p' "$0" >&2; exit 2; fi
"$root/scripts/build.sh" --quick >&2
. "$root/scripts/dev/dotnet-root.sh"
mkdir -p "$dir"
is_used() { (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }
# Save the first port, since members keep their addresses.
if [ ! -e "$dir/first-port" ]; then
  first=2
  if [ ! -e "$dir/node1" ] && { is_used 2379 || is_used 2380; }; then first=12; fi
  echo "$first" >"$dir/first-port"
fi
# A new cluster keeps up to 30 days of history. Those from before 0.5.0 have no such file, and keep all.
retention=$dir/auto-compaction-retention
[ -e "$dir/node1" ] || [ -e "$dir/node2" ] || [ -e "$retention" ] || echo auto >"$retention"
if [ -e "$retention" ] && [ -z "${ETCD_AUTO_COMPACTION_RETENTION:-}${ETCD_AUTO_COMPACTION_MODE:-}" ]; then
  ETCD_AUTO_COMPACTION_RETENTION=$(tr -d '[:space:]' <"$retention")
  export ETCD_AUTO_COMPACTION_RETENTION ETCD_QUOTA_AUTO_CLEAR=${ETCD_QUOTA_AUTO_CLEAR:-true}
fi
first=$(cat "$dir/first-port")
for port in "${first}379" "${first}380" 22379 22380 32379 32380; do
  if is_used "$port"; then
    echo "run-cluster.sh: port $port is in use by another program" >&2
    exit 1
  fi
done
cluster=node1=http://127.0.0.1:${first}380,node2=http://127.0.0.1:22380,node3=http://127.0.0.1:32380
pids=()
stop() {
  trap '' INT TERM
  kill -TERM "${pids[@]}" 2>/dev/null || true
  wait
}
trap stop EXIT
trap 'exit 0' INT TERM
prefix() { while IFS= read -r line; do printf '%s | %s\n' "$1" "$line"; done; }
start() { # number, port prefix
  "$root/artifacts/kvnode/kvnode" --name "node$1" --data-dir "$dir/node$1" \
    --listen-client-urls "http://127.0.0.1:${2}379" --advertise-client-urls "http://127.0.0.1:${2}379" \
    --listen-peer-urls "http://127.0.0.1:${2}380" --initial-advertise-peer-urls "http://127.0.0.1:${2}380" \
    --initial-cluster "$cluster" --initial-cluster-token "$(basename "$dir")" \
    2> >(prefix "node$1" >&2) &
  pids+=("$!")
  echo "node$1: pid $!, clients http://127.0.0.1:${2}379, data $dir/node$1"
}
start 1 "$first"
start 2 22
start 3 32
# A killed node can be restarted by hand. The script ends when all nodes have exited.
wait
