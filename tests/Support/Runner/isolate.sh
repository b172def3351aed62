#!/usr/bin/env bash
# Runs a job so that it leaves no processes or temporary files. As root, it also gets its own network, mounts and process ids.
# usage: isolate.sh LOG user|root COMMAND...
exec >"$1" 2>&1 </dev/null
user=$2 sudo=()
shift 2
# Some tests run nodes as other users.
TMPDIR=$(mktemp -d "${TMPDIR:-/tmp}/kv.XXXX") && chmod 1777 "$TMPDIR" && export TMPDIR || exit
if [ "$user" = root ]; then
  [ "$(id -u)" = 0 ] || sudo=(sudo -n -E env "PATH=$PATH:/usr/sbin" "TMPDIR=$TMPDIR" HOME=/root "DOTNET_CLI_HOME=$HOME"
    "NUGET_PACKAGES=${NUGET_PACKAGES:-$HOME/.nuget/packages}")
  set -- "${sudo[@]}" unshare --net --pid --fork --kill-child --mount-proc --propagation private \
    sh -c 'mkdir -p /run/netns && mount -t tmpfs netns /run/netns && ip link set lo up && exec "$@"' sh "$@"
fi

set -m
"$@" &
set +m
trap 'kill -- -$! 2>/dev/null; "${sudo[@]}" rm -rf "$TMPDIR"; "${sudo[@]}" chown -R "$(id -u):$(id -g)" "$TEST_NODE_LOGS"' EXIT
wait $!
