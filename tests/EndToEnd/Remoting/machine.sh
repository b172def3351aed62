#!/usr/bin/env bash
# Starts a newly installed machine on the network of run.sh, and replaces an earlier one of the same name. It has its own root
# directory, processes, network and cgroup, and shares /mnt/share and, read-only, /usr and .NET.
# Its systemd has no units but sshd and journald. The user admin may use sudo, with the password "secret".
# usage: machine.sh NAME
set -euo pipefail
name=$1 root=${MACHINES:?start this script through run.sh}/$1 cgroup=$MACHINES_CGROUP/$1
repository=$(cd "$(dirname "$0")/../../.." && pwd)

write() { # file, lines...
  printf '%s\n' "${@:2}" >"$1"
}

unit() { # name, lines...
  write "etc/systemd/system/$1" '[Unit]' DefaultDependencies=no "${@:2}"
}

install_system() {
  mkdir -p "$MACHINES/share" "$root"/{mnt/share,dev,proc,sys,run,root,tmp,usr,old,local/{bin,lib},opt/{dotnet,pwsh,sshd},var/{lib,log,tmp},etc/{dotnet,pam.d,ssh,systemd/system}}
  cd "$root"
  chmod 1777 tmp var/tmp
  ln -s usr/{bin,sbin,lib,lib64} .
  ln -s /opt/dotnet/dotnet local/bin
  cp -a /etc/{alternatives,ld.so.cache,login.defs} etc
  cp "$MACHINES"/{host,user.pub} etc/ssh
  # As on Debian, the machine's own name is a loopback address.
  sed "s/.* $name\$/127.0.1.1 $name/" /etc/hosts >etc/hosts
  tr -d - </proc/sys/kernel/random/uuid >etc/machine-id
  write etc/nsswitch.conf 'passwd: files' 'group: files' 'hosts: files'
  write etc/passwd 'root:*:0:0::/root:/bin/sh' 'sshd:*:100:100::/run/sshd:/bin/false' 'guest:*:1000:100::/tmp:/bin/sh' \
    "admin:$(openssl passwd -6 secret):1001:100::/var/tmp:/bin/sh"
  write etc/sudoers 'Defaults env_keep+="DOTNET_* POWERSHELL_*"' 'admin ALL=(ALL) ALL'
  write etc/pam.d/sudo 'auth required pam_unix.so' {account,session}' required pam_permit.so'
  write etc/group root:x:0: users:x:100:
  write etc/dotnet/install_location /opt/dotnet
  tuning=$(env | sed -nE '/^DOTNET_(ROLL_FORWARD|TC_|Tiered|EnableWrite|ThreadPool)/p' | xargs)
  write etc/systemd/system.conf '[Manager]' "DefaultEnvironment=AWS_EC2_METADATA_DISABLED=true $tuning"
  write etc/systemd/journald.conf '[Journal]' ReadKMsg=no Audit= Storage=volatile
  write etc/ssh/sshd_config 'HostKey /etc/ssh/host' 'AuthorizedKeysFile /etc/ssh/user.pub' \
    "SetEnv POWERSHELL_TELEMETRY_OPTOUT=1 POWERSHELL_UPDATECHECK=Off $tuning" 'Subsystem powershell /opt/pwsh/pwsh -sshs -NoLogo'
  unit sysinit.target
  unit basic.target
  unit multi-user.target 'Wants=sshd.service systemd-journald.service'
  unit systemd-journald.socket '[Socket]' ListenStream=/run/systemd/journal/stdout ListenDatagram=/run/systemd/journal/socket PassCredentials=yes
  unit systemd-journald.service {Requires,After}=systemd-journald.socket '[Service]' ExecStart=/lib/systemd/systemd-journald StandardOutput=null
  unit sshd.service '[Service]' RuntimeDirectory=sshd "Environment=LD_LIBRARY_PATH=/opt/sshd/usr/lib/$(uname -m)-linux-gnu" \
    'ExecStart=/opt/sshd/usr/sbin/sshd -D -e'
}

# Runs as the first process of the new namespaces.
boot() {
  mount --bind "$root" "$root"
  cd "$root"
  mount --bind -o ro /usr usr
  mount --bind local usr/local
  mount --bind "$MACHINES/share" mnt/share
  mount --bind -o ro "$(dirname "$(readlink -f "$(command -v dotnet)")")" opt/dotnet
  mount --bind -o ro "$MACHINES/pwsh" opt/pwsh
  mount --bind -o ro "$repository/artifacts/sshd" opt/sshd
  mount -t proc proc proc
  mount --bind -o ro proc/sys proc/sys
  mount -t sysfs -o ro sys sys
  mount -t cgroup2 cgroup sys/fs/cgroup
  mount -t tmpfs -o mode=755 dev dev
  cp -a /dev/{null,zero,full,random,urandom,tty} dev
  mkdir dev/pts
  mount -t devpts -o newinstance pts dev/pts
  ln -s pts/ptmx dev
  hostname "$name"
  ip link add eth0 up type veth peer name "$link" netns /proc/1/ns/net
  ip link set eth0 address "02:00:00:00:00:0$name"
  ip address add "$(sed -n "s/ $name\$//p" /etc/hosts)/24" dev eth0
  nsenter --net=/proc/1/ns/net ip link set "$link" up master machines
  pivot_root . old
  umount --lazy /old
  mount --make-rshared /
  exec setpriv --bounding-set -sys_time,-sys_module,-sys_boot,-sys_rawio,-syslog,-audit_control,-audit_read \
    env -i container=kv SYSTEMD_UNIT_PATH=/etc/systemd/system:/run/systemd/system SYSTEMD_{,ENVIRONMENT_}GENERATOR_PATH=/none \
    /lib/systemd/systemd --unit=multi-user.target
}

[ $$ != 1 ] || boot

if [ -d "$cgroup" ]; then
  echo 1 >"$cgroup/cgroup.kill"
  until grep -q 'populated 0' "$cgroup/cgroup.events"; do sleep 0.1; done
  find "$cgroup" -type d -delete
  rm -rf "$root"
fi
umask 022
(install_system)
mkdir "$cgroup"
(
  echo 0 >"$cgroup/cgroup.procs"
  link=$name$$ exec setsid unshare --mount --propagation private --uts --ipc --net --cgroup --pid --fork "$0" "$name"
) </dev/null &>"$root.log" &
until ssh "$name" true </dev/null 2>/dev/null; do
  kill -0 $! || { cat "$root.log" >&2; exit 1; }
  sleep 0.1
done
