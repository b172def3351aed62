#!/usr/bin/env bash
# Runs shell commands in the repository as if on a new machine: all ports are free, and processes and changes to the repository and
# to system directories disappear at the end. systemctl is a stand-in. Needs root.
# usage: sandbox.sh COMMANDS
set -euo pipefail
[ $$ = 1 ] || exec timeout --signal KILL 11m unshare --net --pid --fork --kill-child --mount-proc --propagation private "$0" "$@"
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../../../.." && pwd)
ip link set lo up
# This also hides the sockets of the machine's systemd.
mount -t tmpfs sandbox /run
for directory in /etc /usr/local /var/lib /var/log "$root"; do
  layer=$(mktemp -d -p /run)
  mkdir "$layer/upper" "$layer/work"
  mount -t overlay sandbox -o "lowerdir=$directory,upperdir=$layer/upper,workdir=$layer/work" "$directory"
done
cd "$root"
rm -rf default.kv cluster.kv /etc/kvnode /var/lib/{kv,kvnode}
install -d -m 1777 /run/tmp
unset ETCDCTL_ENDPOINTS "${!XDG_@}"
# PowerShell is a .NET tool in the real home directory.
export DOTNET_CLI_HOME=${DOTNET_CLI_HOME:-$HOME} NUGET_PACKAGES=${NUGET_PACKAGES:-$HOME/.nuget/packages}
export HOME=/run/home
mkdir -p $HOME/.local/share
export PATH=$here:/usr/local/bin:$PATH:/usr/sbin TMPDIR=/run/tmp KV_CLUSTER_HOME=/run/clusters
export ETCDCTL_DIAL_TIMEOUT=1m ETCDCTL_COMMAND_TIMEOUT=1m ETCD_ELECTION_TIMEOUT=10000 ETCD_JOIN_SETTLE_TIME=1s

# Waits until the node on a port is healthy. Fails if the latest background command has ended.
healthy() {
  until curl -fs --noproxy '*' "http://127.0.0.1:$1/health" >/dev/null; do
    kill -0 "${!:-$$}"
    sleep 0.2
  done
}

# Prints the code blocks of a page that contain a text.
documented() { # page, text
  awk -v text="$2" '
    /^ *```/ { if (inside && index(block, text)) { printf "%s", block; found = 1 } inside = !inside; block = ""; next }
    { block = block $0 "\n" }
    END { if (!found) print "exit 1" }' "$1"
}

trap 'echo "failed: $BASH_COMMAND" >&2' ERR
eval "$1"
