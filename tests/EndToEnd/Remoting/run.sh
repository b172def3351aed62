#!/usr/bin/env bash
# Runs a command on a private network, where machine.sh starts the machines a to d and ssh reaches them. Needs root, and
# "scripts/dev/install.sh machines".
# usage: run.sh COMMAND...
set -euo pipefail
cd "$(dirname "$0")/../../.."
export DOTNET_ROLL_FORWARD=Major # "dotnet pwsh" is built for .NET 10.

if [ -z "${MACHINES:-}" ]; then
  MACHINES=$(mktemp -d)
  MACHINES_CGROUP=$(findmnt -fn -t cgroup2 -o TARGET)$(sed -n 's/^0:://p' /proc/self/cgroup)/kv-${MACHINES##*/}
  MACHINES_PWSH=$(dotnet pwsh -NoProfile -Command '$PSHOME')
  export MACHINES MACHINES_CGROUP MACHINES_PWSH
  trap 'rm -rf "$MACHINES"; find "$MACHINES_CGROUP" -type d -delete' EXIT
  mkdir "$MACHINES_CGROUP"
  timeout --foreground --signal KILL 90m \
    unshare --net --pid --fork --kill-child --mount-proc --propagation private tests/EndToEnd/Remoting/run.sh "$@"
  exit
fi

ip link set lo up
ip link add machines up type bridge
ip address add 192.0.2.100/24 dev machines
printf '%s\n' '127.0.0.1 localhost' "192.0.2.100 $HOSTNAME" 192.0.2.{'1 a','2 b','3 c','4 d'} >"$MACHINES/hosts"
mount --bind "$MACHINES/hosts" /etc/hosts

for key in host user; do ssh-keygen -q -t ed25519 -N '' -f "$MACHINES/$key"; done
echo "* $(cat "$MACHINES/host.pub")" >"$MACHINES/known_hosts"
cat >"$MACHINES/ssh_config" <<END
BatchMode yes
IdentityAgent none
IdentityFile $MACHINES/user
UserKnownHostsFile $MACHINES/known_hosts
END
mkdir "$MACHINES/bin"
printf '#!/bin/sh\nexec %s -F "%s" "$@"\n' "$(command -v ssh)" "$MACHINES/ssh_config" >"$MACHINES/bin/ssh"
chmod +x "$MACHINES/bin/ssh"

# All users of the machines must be able to run PowerShell.
cp -r "$MACHINES_PWSH" "$MACHINES/pwsh"
chmod -R a+rX "$MACHINES/pwsh"
PATH=$MACHINES/bin:$PATH "$@"
