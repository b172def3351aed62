#!/usr/bin/env bash
# Runs a command on a private network with the Active Directory domain CORP.EXAMPLE, whose controller is Samba, and with
# MIT's KDC for the realm OTHER.EXAMPLE. Needs root, and "scripts/dev/install.sh domain".
# usage: run.sh COMMAND...
# The folder $KV_DOMAIN has the keytabs, the SIDs of the groups, and the program "tool", which runs kinit or samba-tool.
set -Eeuo pipefail
cd "$(dirname "$0")/../../.."

if [ -z "${KV_DOMAIN:-}" ]; then
  KV_DOMAIN=$(mktemp -d /tmp/kv-domain-XXXXXX)
  export KV_DOMAIN
  trap 'rm -rf "$KV_DOMAIN"' EXIT
  timeout --foreground --signal KILL 60m \
    unshare --net --pid --fork --kill-child --mount-proc --propagation private tests/EndToEnd/Domain/run.sh "$@"
  exit
fi

lab=$KV_DOMAIN root=$KV_DOMAIN/root
exec 3>&2
trap '{ echo "run.sh: cannot set up the domain"; tail -n 20 "$lab"/*.log; } >&3' ERR

# Changes to a folder end with the test run. They stay in memory, because not every file system can store a layer.
layer() { # folder, mount point
  local work
  work=$(mktemp -d "$lab/layer-XXXXXX")
  mount -t tmpfs tmpfs "$work"
  mkdir -p "$work/upper" "$work/work" "$2"
  mount -t overlay overlay -o "lowerdir=$1,upperdir=$work/upper,workdir=$work/work" "$2"
}

make_network() {
  ip link set lo up
  touch "$lab/net"
  unshare --net="$lab/net" sh -ec \
    'ip link set lo up; ip link add eth0 up type veth peer name to-dc netns 1; ip address add 192.0.2.1/24 dev eth0'
  ip address add 192.0.2.100/24 dev to-dc
  ip link set to-dc up
  printf '%s\n' "127.0.0.1 localhost $HOSTNAME" '192.0.2.1 dc.corp.example' '127.0.0.1 '{kv1,kv2,kv3,unregistered}.corp.example >"$lab/hosts"
  echo 'nameserver 192.0.2.1' >"$lab/resolv.conf"
  mount --bind "$lab/hosts" /etc/hosts
  mount --bind "$lab/resolv.conf" /etc/resolv.conf
  cat >"$lab/krb5.conf" <<END
[libdefaults]
  default_realm = CORP.EXAMPLE
  dns_canonicalize_hostname = false
  dns_lookup_kdc = false
  rdns = false
  udp_preference_limit = 1
[realms]
  CORP.EXAMPLE = {
    kdc = 192.0.2.1
  }
  OTHER.EXAMPLE = {
    kdc = 192.0.2.1:8800
    kdc_listen = 8800
    kdc_tcp_listen = 8800
  }
END
  export KRB5_CONFIG=$lab/krb5.conf KRB5CCNAME=FILE:$lab/tickets KRB5_CLIENT_KTNAME=FILE:$lab/client.keytab
}

make_root() {
  layer "$PWD/artifacts/domain" "$root"
  mkdir -p "$root"/{dev,proc,run/samba,var/lib/sss/pipes,var/lib/krb5kdc} "$root$lab"
  mount --rbind /dev "$root/dev"
  mount -t proc proc "$root/proc"
  mount --bind "$lab" "$root$lab"
  cp "$lab"/{hosts,resolv.conf,krb5.conf} "$root/etc"
  printf '%s\n' root:x:0:0::/:/bin/sh nobody:x:65534:65534::/:/bin/sh >"$root/etc/passwd"
  printf '%s\n' root:x:0: users:x:100: nogroup:x:65534: >"$root/etc/group"
  printf '#!/bin/sh\nPATH=/usr/sbin:/usr/bin:/sbin:/bin exec chroot "%s" "$@"\n' "$root" >"$lab/tool"
  chmod +x "$lab/tool"

  # The members find the sockets of Winbind and SSSD in the usual places. Each folder in lib has one client library.
  layer /var/lib /var/lib
  mount -t tmpfs tmpfs /run
  mkdir -p /run/samba /var/lib/sss/pipes "$lab"/lib/{sssd,winbind}
  mount --bind "$root/run/samba" /run/samba
  mount --bind "$root/var/lib/sss/pipes" /var/lib/sss/pipes
  cp -L "$root"/usr/lib/*/libsss_nss_idmap.so.0 "$lab/lib/sssd"
  cp -L "$root"/usr/lib/*/libwbclient.so.0 "$root"/usr/lib/*/samba/libreplace-*.so.0 "$lab/lib/winbind"
}

# Clients give up on a domain controller that a busy machine delays for a few seconds.
on_controller() { nice -n -15 nsenter --net="$lab/net" "$lab/tool" "$@"; }

start_samba() {
  on_controller python3 - "$lab" <tests/EndToEnd/Domain/provision.py
  on_controller samba --foreground --debug-stdout --option='prefork children=1' &
}

start_other_realm() {
  on_controller kdb5_util -r OTHER.EXAMPLE -P master create -s
  on_controller kadmin.local -r OTHER.EXAMPLE <<END
addprinc -randkey anna
ktadd -k $lab/other-anna.keytab anna
addprinc -randkey HTTP/kv1.corp.example
ktadd -k $lab/kv.keytab HTTP/kv1.corp.example
END
  on_controller krb5kdc -n -r OTHER.EXAMPLE &
}

# This machine has joined the domain as WEB1.
start_sssd() {
  cat >"$root/etc/sssd/sssd.conf" <<END
[sssd]
services = nss
domains = corp.example
[domain/corp.example]
id_provider = ad
ad_server = dc.corp.example
ad_hostname = web1.corp.example
krb5_keytab = $lab/web1.keytab
ldap_krb5_keytab = $lab/web1.keytab
dyndns_update = false
ad_maximum_machine_account_password_age = 0
END
  chmod 600 "$root/etc/sssd/sssd.conf"
  env -u KRB5CCNAME "$lab/tool" sssd --interactive --logger=stderr &
}

await() { # command...
  local end=$((SECONDS + 120))
  until "$@"; do
    [ $SECONDS -lt $end ]
    sleep 0.2
  done
}

make_network
make_root
start_samba >"$lab/samba.log" 2>&1
start_other_realm >"$lab/other.log" 2>&1
await "$lab/tool" kinit -k -t "$lab/anna.keytab" anna >"$lab/kinit.log" 2>&1
await "$lab/tool" wbinfo --name-to-sid 'CORP\Kv-Admins' >"$lab/winbind.log" 2>&1
start_sssd >"$lab/sssd.log" 2>&1
await test -S /var/lib/sss/pipes/nss
trap - ERR
"$@"
