#!/usr/bin/env bash
# Installs kvnode as a systemd service: the program, a system user, a unit with a watchdog, and a configuration file if there
# is none. Run it again to update the program; configuration and data are kept.
# usage: install-service.sh [--from DIR] [--config FILE] [--root DIR] [--no-start]
#        install-service.sh --uninstall [--root DIR]
#   --from      the directory with kvnode (default: artifacts/kvnode, or the directory of an unpacked archive)
#   --config    a configuration file that replaces /etc/kvnode/kvnode.yaml
#   --root      install the files under DIR for a package, without changing the running system
#   --no-start  do not start the service
#   --uninstall remove the program and the unit, but keep configuration and data
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
usage() { sed -n '4,11s/^# \{0,1\}//p' "$0" >&2; exit 2; }
from='' config='' root='' start=yes uninstall=no
while [ $# -gt 0 ]; do
  case $1 in
    --from) from=${2:?}; shift ;;
    --config) config=${2:?}; shift ;;
    --root) root=${2:?}; shift ;;
    --no-start) start=no ;;
    --uninstall) uninstall=yes ;;
    *) usage ;;
  esac
  shift
done
fail() { echo "install-service.sh: $*" >&2; exit 1; }
[ -n "$root" ] || [ "$(id -u)" = 0 ] || fail "must run as root, or with --root"
live() { [ -z "$root" ]; }

library=/usr/local/lib/kvnode program=/usr/local/bin/kvnode client=/usr/local/bin/kvctl etcdctl=/usr/local/bin/etcdctl
unit=/etc/systemd/system/kvnode.service
settings=/etc/kvnode/kvnode.yaml state=/var/lib/kvnode

if [ $uninstall = yes ]; then
  if live && [ -e $unit ]; then systemctl disable --now kvnode.service; fi
  rm -rf "$root${library:?}" "$root$program" "$root$client" "$root$unit"
  if [ "$(readlink "$root$etcdctl")" = kvctl ]; then rm "$root$etcdctl"; fi
  if live; then systemctl daemon-reload; fi
  echo "kvnode is uninstalled; $settings and $state are kept"
  exit 0
fi

if [ -z "$from" ]; then
  from=$here/../artifacts/kvnode
  [ -x "$from/kvnode" ] || from=$here
fi
dotnet=''
if [ ! -x "$from/kvnode" ]; then
  # The program in the module's package is platform-independent and runs with dotnet.
  [ -r "$from/kvnode.dll" ] || fail "there is no kvnode in $from: build it with scripts/build.sh, or specify --from"
  dotnet=$(command -v dotnet) || fail "$from/kvnode.dll needs .NET, and dotnet is not in the PATH"
fi
[ -z "$config" ] || [ -r "$config" ] || fail "cannot read $config"
# Packages have the unit next to this script.
template=$here/kvnode.service
[ ! -e "$here/../deploy/kvnode.service" ] || template=$here/../deploy/kvnode.service
[ -r "$template" ] || fail "cannot read $template"

if live && ! getent passwd kvnode >/dev/null; then
  useradd --system --home-dir "$state" --no-create-home --shell /usr/sbin/nologin kvnode
fi

install -d "$root$library.new" "$root${program%/*}" "$root${unit%/*}" "$root${settings%/*}"
cp -R "$from/." "$root$library.new/"
if [ -n "$dotnet" ]; then
  for name in kvnode kvctl; do
    printf '#!/bin/sh\nexec "%s" "%s/%s.dll" "$@"\n' "$dotnet" "$library" $name >"$root$library.new/$name"
    chmod 0755 "$root$library.new/$name"
  done
fi
# The service has its own user, and the files may have been built with a strict umask.
chmod -R a+rX "$root$library.new"
rm -rf "$root$library.old"
[ ! -e "$root$library" ] || mv "$root$library" "$root$library.old"
mv "$root$library.new" "$root$library"
rm -rf "$root$library.old"
ln -sfn ../lib/kvnode/kvnode "$root$program"
ln -sfn ../lib/kvnode/kvctl "$root$client"
# Runbooks for etcd work unchanged, unless its own client is installed.
[ -e "$root$etcdctl" ] || { live && command -v etcdctl >/dev/null; } || ln -sfn kvctl "$root$etcdctl"

if [ -n "$config" ]; then
  [ "$config" -ef "$root$settings" ] || install -m 0640 "$config" "$root$settings"
elif [ ! -e "$root$settings" ]; then
  cat >"$root$settings" <<'YAML'
# A single node that accepts only connections from this machine. Every flag in kvnode --help is a valid key here.
name: default
data-dir: /var/lib/kvnode/data
listen-client-urls: http://127.0.0.1:2379
advertise-client-urls: http://127.0.0.1:2379
listen-peer-urls: http://127.0.0.1:2380
initial-advertise-peer-urls: http://127.0.0.1:2380
initial-cluster: default=http://127.0.0.1:2380
YAML
  chmod 0640 "$root$settings"
fi

install -m 0644 "$template" "$root$unit"

if live; then
  chown root:kvnode "$settings"
  systemctl daemon-reload
  systemctl enable kvnode.service
  if [ $start = yes ]; then systemctl restart kvnode.service; fi
fi
echo "installed $program, $unit and $settings${root:+ in $root}"
