#!/bin/sh
# Runs a program like a container: as another user, in a read-only root with this machine's libraries and the given mounts.
# Start it with unshare --mount --uts.
# usage: container.sh ROOT HOSTNAME USER:GROUP [SOURCE TARGET ro|rw]... -- PROGRAM ARGUMENT...
set -eu
umask 022
root=$1 user=$3
echo "$2" >/proc/sys/kernel/hostname
shift 3

bind() { # source, target, mode
  mkdir -p "$root${2%/*}"
  if [ -d "$1" ]; then mkdir "$root$2"; else touch "$root$2"; fi
  mount --rbind -o "$3" "$1" "$root$2"
}

mount -t tmpfs -o mode=755 root "$root"
for path in /usr /lib /lib64 /etc/ssl /dev /proc /sys; do
  [ ! -e $path ] || bind $path $path ro
done
while [ "$1" != -- ]; do
  bind "$1" "$2" "$3"
  shift 3
done
shift
mount -o remount,ro "$root"
exec /usr/sbin/chroot --userspec="$user" "$root" "$@"
