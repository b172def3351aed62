#!/usr/bin/env bash
# Runs a script in the file system of a test host, which has its own /etc and /var/lib.
# usage: enter.sh DIRECTORY PROGRAM SCRIPT    (in its own mount namespace; PROGRAM is kvnode)
set -euo pipefail
host=$1 program=$2 script=$3
mount --make-rprivate /
mkdir -p "$host/etc/kvnode" "$host/work" "$host/lib" "$host/bin"
mount -t overlay overlay -o "lowerdir=/etc,upperdir=$host/etc,workdir=$host/work" /etc
ln -sfn "$program" "$(dirname "$program")/kvctl" "$host/bin/"
here=$(cd "$(dirname "$0")" && pwd)
ln -sfn "$here/systemctl" "$host/bin/systemctl"
# Include nested mounts: a test that fills its small file system must not fill the machine's disk.
mount --rbind "$host/lib" /var/lib
# The default time limits of kvctl are too short for a busy machine.
export ETCDCTL_DIAL_TIMEOUT=1m ETCDCTL_COMMAND_TIMEOUT=1m
PATH=$host/bin:/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin exec bash -euo pipefail "$script"
