#!/usr/bin/env bash
# Installs kvnode as a systemd service: the program, a system user, a unit with a watchdog, and a configuration file if there
# is none. Run it again to update the program; configuration and data are kept.
# usage: install-service.sh [--from DIR] [--config FILE|DIR] [--cluster-key-file FILE] [--join HOSTS] [--host HOST]
#                           [--root DIR] [--no-start]
#        install-service.sh --uninstall [--root DIR]
#   --from      the directory with kvnode (default: artifacts/kvnode, or the directory of an unpacked archive)
#   --config    a configuration file that replaces /etc/kvnode/kvnode.yaml, or a machine's folder with kvnode.yaml and kv.key
#   --cluster-key-file, --join, --host
#               write these settings of kvnode to the configuration; the key is copied to /etc/kvnode/kv.key
#   --root      install the files under DIR for a package, without changing the running system
#   --no-start  do not start the service
#   --uninstall remove the program and the unit, but keep configuration and data
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
usage() { sed -n '4,14s/^# \{0,1\}//p' "$0" >&2; exit 2; }
from='' config='' key='' join='' host='' root='' start=yes uninstall=no
while [ $# -gt 0 ]; do
  case $1 in
    --from) from=${2:?}; shift ;;
    --config) config=${2:?}; shift ;;
    --cluster-key-file) key=${2:?}; shift ;;
    --join) join=${2:?}; shift ;;
    --host) host=${2:?}; shift ;;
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
# Replaces a file with its successor FILE.new, so that a power failure leaves one of them.
replace() { sync "$1.new"; mv "$1.new" "$1"; sync "${1%/*}"; }

# SELinux gives files below a folder bin the type bin_t. With lib_t, the service would stay in systemd's domain init_t, which may not
# connect to other members.
library=/usr/local/bin/kvnode.d
program=/usr/local/bin/kvnode client=/usr/local/bin/kvctl etcdctl=/usr/local/bin/etcdctl
unit=/etc/systemd/system/kvnode.service
data_access=$unit.d/kvnode-data-dir.conf
settings=/etc/kvnode/kvnode.yaml installed_key=/etc/kvnode/kv.key installed_ca=/etc/kvnode/ca.crt state=/var/lib/kvnode

if [ $uninstall = yes ]; then
  if live && [ -e $unit ]; then systemctl disable --now kvnode.service; fi
  rm -rf "$root${library:?}" "$root$program" "$root$client" "$root$unit" "$root$data_access"
  if [ "$(readlink "$root$etcdctl")" = kvctl ]; then rm "$root$etcdctl"; fi
  if live; then systemctl daemon-reload; fi
  echo "kvnode is uninstalled; $settings and $state are kept"
  [ ! -e "$root$installed_key" ] || echo "$installed_key is also kept: delete it before you give this machine away"
  exit 0
fi

if [ -z "$from" ]; then
  from=$here/../artifacts/kvnode
  [ -x "$from/kvnode" ] || from=$here
fi
dotnet=''
if [ ! -x "$from/kvnode" ]; then
  # The program in the module's package is platform-independent and runs with dotnet, which the folder may include.
  [ -r "$from/kvnode.dll" ] || fail "there is no kvnode in $from: build it with scripts/build.sh, or specify --from"
  dotnet=$(command -v "$from/dotnet/dotnet" || command -v dotnet) || fail "$from/kvnode.dll needs .NET, and dotnet is not in the PATH"
fi
if [ -d "$config" ]; then
  key=${key:-$config/kv.key}
  config=$config/kvnode.yaml
fi
[ -z "$config" ] || [ -r "$config" ] || fail "cannot read $config"
[ -z "$key" ] || [ -r "$key" ] || fail "cannot read $key"
case $join$host in
  *[!][A-Za-z0-9._:,-]*) fail "--join and --host take host names or addresses, separated by commas" ;;
esac
run_kvnode() { ${dotnet:+"$dotnet"} "$from/kvnode${dotnet:+.dll}" "$@"; }
path_setting() { sed -nE "s/[[:space:]]+(#.*)?\$//; s/^$1: *[\"']?([^\"']*).*/\1/p" "$root$settings" | tail -n 1; }
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
# The settings are edited first, so that an invalid file stops the script before it has changed anything.
if [ -n "$key$join$host" ]; then
  base=${config:-$root$settings} config=$scratch/kvnode.yaml
  if [ -e "$base" ]; then
    cat "$base" >"$config"
  elif [ -n "$key" ] && [ -n "$join" ]; then
    echo '# Every flag in kvnode --help is a valid key here.' >"$config"
  else
    fail "a new installation needs both --cluster-key-file and --join, or --config"
  fi
  changes=(${host:+"--set=host=$host"} ${join:+"--set=join=$join"})
  if [ -n "$key" ]; then
    changes+=("--set=cluster-key-file=$installed_key")
    grep -Eqi "^[^#]*data-dir[\"' ]*:" "$config" || changes+=("--set=data-dir=$state/data")
  fi
  run_kvnode edit-config "$config" "${changes[@]}" || fail "cannot add settings to $base"
fi
if [ -n "$key" ]; then
  # This also rejects an invalid key before it replaces the installed one.
  run_kvnode cluster-key ca "$key" --ca-file "$scratch/ca.crt" >/dev/null
fi
# Packages have the unit next to this script.
template=$here/kvnode.service
[ ! -e "$here/../deploy/kvnode.service" ] || template=$here/../deploy/kvnode.service
[ -r "$template" ] || fail "cannot read $template"

if live && ! getent passwd kvnode >/dev/null; then
  # sudo may keep the PATH of an ordinary user.
  PATH=$PATH:/usr/sbin:/sbin useradd --system --home-dir "$state" --no-create-home --shell /usr/sbin/nologin kvnode
fi

install -d "$root$library.new" "$root${program%/*}" "$root${unit%/*}" "$root${settings%/*}"
cp -R "$from/." "$root$library.new/"
if [ -n "$dotnet" ]; then
  [ ! -x "$from/dotnet/dotnet" ] || dotnet=$library/dotnet/dotnet
  for name in kvnode kvctl; do
    [ -e "$from/$name.dll" ] || continue
    printf '#!/bin/sh\nexec "%s" "%s/%s.dll" "$@"\n' "$dotnet" "$library" $name >"$root$library.new/$name"
    chmod 0755 "$root$library.new/$name"
  done
fi
# The service has its own user, and the files may have been built with a strict umask.
chmod -R a+rX "$root$library.new"
if live; then find $library.new -type f -exec sync {} +; fi
rm -rf "$root$library.old"
[ ! -e "$root$library" ] || mv "$root$library" "$root$library.old"
mv "$root$library.new" "$root$library"
rm -rf "$root$library.old"
ln -sfn kvnode.d/kvnode "$root$program"
ln -sfn kvnode.d/kvctl "$root$client"
# Runbooks for etcd work unchanged, unless its own client is installed.
[ -e "$root$etcdctl" ] || { live && command -v etcdctl >/dev/null; } || ln -sfn kvctl "$root$etcdctl"

if [ -n "$key" ]; then
  # A running node reads the key at any time.
  install -m 0600 "$key" "$root$installed_key.new"
  if live; then chown kvnode:kvnode "$root$installed_key.new"; fi
  replace "$root$installed_key"
  install -m 0644 "$scratch/ca.crt" "$root$installed_ca"
fi

if [ -n "$config" ]; then
  if [ ! "$config" -ef "$root$settings" ]; then
    install -m 0640 "$config" "$root$settings.new"
    replace "$root$settings"
  fi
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
  # Data of an earlier installation keeps its history.
  [ -e "$root$state/data/member" ] || cat >>"$root$settings" <<'YAML'
# auto keeps 1 to 30 days of history, depending on its size. You can also set a duration; 0 keeps all.
auto-compaction-retention: auto
quota-auto-clear: true
YAML
  chmod 0640 "$root$settings"
fi

install -m 0644 "$template" "$root$unit"

data=$(path_setting data-dir)
rm -f "$root$data_access"
for path in "$data" "$(path_setting wal-dir)"; do
  if [[ $path == /?* && $path != "$state/data" ]]; then
    install -d "$root$unit.d"
    printf '[Unit]\nRequiresMountsFor="%s"\n' "${path//%/%%}" >>"$root$data_access"
  fi
done
# The unit can write only to its state directory. A directory that has files keeps its owner, since they may be etcd's.
if [[ $data == /?* && $data/ != $state/* ]]; then
  printf '[Service]\nReadWritePaths="-%s"\n' "${data//%/%%}" >>"$root$data_access"
  if live && [ -z "$(ls -AI lost+found "$data" 2>/dev/null)" ]; then install -d -m 0700 -o kvnode -g kvnode "$data"; fi
fi

if live; then
  chown root:kvnode "$settings"
  systemctl daemon-reload
  systemctl enable kvnode.service
fi
if live && [ $start = yes ]; then systemctl restart kvnode.service; fi
echo "installed $program, $unit and $settings${root:+ in $root}"
