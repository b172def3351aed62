#!/bin/sh
# Verifies and unpacks an archive of a release, and checks that three of its nodes keep their keys through a kill. Needs no .NET,
# and also runs in Alpine's shell and in Git for Windows. Uses the ports 19791 to 19803.
# usage: check-archive.sh ARCHIVE [LAUNCHER]     LAUNCHER starts programs of another system, as wine does
set -eu
archive=${1:?usage: check-archive.sh ARCHIVE [LAUNCHER]} launcher=${2:-env}
name=${archive##*/} work=$(mktemp -d) pids='' suffix=''
trap 'kill_nodes; cd /; rm -rf "$work"' EXIT
trap 'exit 1' INT TERM

fail() {
  cat "$work"/*.log >&2 2>/dev/null || true
  echo "check-archive.sh: $name: $1" >&2
  exit 1
}

kill_nodes() {
  { kill -9 $pids || true; wait; } 2>/dev/null
  pids=''
}

start_nodes() {
  for n in 1 2 3; do
    : >n$n.log
    "$launcher" "$folder/kvnode$suffix" --name n$n --election-timeout 10000 \
      --listen-client-urls http://127.0.0.1:1979$n --advertise-client-urls http://127.0.0.1:1979$n \
      --listen-peer-urls http://127.0.0.1:1980$n --initial-advertise-peer-urls http://127.0.0.1:1980$n \
      --initial-cluster n1=http://127.0.0.1:19801,n2=http://127.0.0.1:19802,n3=http://127.0.0.1:19803 >n$n.log 2>&1 &
    pids="$pids $!"
  done
  # Unlike a response, the logs prove that the ports belong to these nodes.
  seconds=0
  until [ "$(cat n?.log | grep -c 'ready to serve')" = 3 ]; do
    for pid in $pids; do kill -0 "$pid" 2>/dev/null || fail "a node has exited"; done
    [ $((seconds += 1)) -lt 600 ] || fail "the nodes are not ready after ten minutes"
    sleep 1
  done
}

client() { # program, node, arguments...
  program=$1 node=$2
  shift 2
  "$launcher" "$folder/$program$suffix" --endpoints "127.0.0.1:1979$node" --dial-timeout 2m --command-timeout 2m "$@"
}

if command -v sha256sum >/dev/null; then sum=$(sha256sum <"$archive"); else sum=$(shasum -a 256 <"$archive"); fi
grep -qxF "${sum%% *}  $name" "$(dirname "$archive")/SHA256SUMS" || fail "its checksum is not in SHA256SUMS"
case $name in
  *.zip) unzip -q "$archive" -d "$work"; folder=./${name%.zip} suffix=.exe ;;
  *) tar -C "$work" -xzf "$archive"; folder=./${name%.tar.gz} ;;
esac
cd "$work"

start_nodes
for n in 1 2 3; do client kvctl $n put key$n $n >/dev/null || fail "cannot write through node $n"; done
kill_nodes
start_nodes
for n in 1 2 3; do
  [ "$(client etcdctl $n get key --prefix --print-value-only | tr -d '\r\n')" = 123 ] || fail "node $n does not return the keys"
done
echo "$name: three nodes kept their keys through a kill"
