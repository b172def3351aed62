#!/usr/bin/env bash
# Runs a command in its own namespaces and cgroups, where a kubelet cannot change this machine, and fails if the machine has changed
# afterwards. All pods end with the command. Needs root, and "scripts/dev/install.sh kubernetes".
# usage: run.sh COMMAND...
set -euo pipefail
export PATH=$PATH:/usr/sbin:/sbin

# Prints the settings that all namespaces share, and the files and cgroups that Kubernetes usually creates.
describe_machine() {
  # The kernel itself lowers the sample rate.
  find /proc/sys/{fs,kernel,user,vm} /proc/sys/net/{core,netfilter} /proc/sys/net/ipv4/ip_forward /sys/module/nf_conntrack \
    -type f \( -perm 644 -o -name hashsize \) ! -name perf_event_max_sample_rate -exec grep -H '' {} + 2>/dev/null | sort || true
  ls -d /etc/{cni,containerd,kubernetes} /opt/{cni,containerd} /usr/libexec/kubernetes /run/containerd \
    /var/lib/{cni,containerd,kubelet} /var/log/{containers,pods} /sys/fs/cgroup/{,*/}{kubepods,k8s.io} 2>/dev/null || true
}

# Prints a line for each hierarchy: its type, controllers and mount point, and the folder of a new cgroup.
plan_cgroups() { # name
  local controllers path point
  while IFS=: read -r _ controllers path; do
    if [ -n "$controllers" ]; then
      point=$(findmnt -fn -t cgroup -O "$controllers" -o TARGET)
      echo "cgroup $controllers $point $point${path%/}/$1"
    elif point=$(findmnt -fn -t cgroup2 -o TARGET); then
      # With only version 2, a cgroup that has processes cannot give controllers to its children. The root can.
      [ "$point" != /sys/fs/cgroup ] || path=
      echo "cgroup2 rw $point $point${path%/}/$1"
    fi
  done </proc/self/cgroup
}

enter_cgroups() {
  local type controllers cgroup
  while read -r type controllers _ cgroup; do
    mkdir "$cgroup"
    if [[ $type,$controllers, == cgroup,*cpuset,* ]]; then
      cat "$cgroup/../cpuset.cpus" >"$cgroup/cpuset.cpus"
      cat "$cgroup/../cpuset.mems" >"$cgroup/cpuset.mems"
    fi
    echo $BASHPID >"$cgroup/cgroup.procs"
  done <"$KV_MACHINE/cgroups"
}

clean_up() {
  local cgroup
  while read -r _ _ _ cgroup; do
    [ ! -d "$cgroup" ] || find "$cgroup" -type d -delete
  done <"$KV_MACHINE/cgroups"
  rm -rf "$KV_MACHINE"
}

# The new mounts show only the new cgroups and network.
mount_sys() {
  local type controllers point
  umount --recursive /sys
  mount -t sysfs -o ro sysfs /sys
  grep -q ' /sys/fs/cgroup ' "$KV_MACHINE/cgroups" || mount -t tmpfs cgroups /sys/fs/cgroup
  while read -r type controllers point _; do
    mkdir -p "$point"
    mount -t "$type" -o "$controllers" "$type" "$point"
  done <"$KV_MACHINE/cgroups"
  if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
    mkdir /sys/fs/cgroup/tests
    echo $$ >/sys/fs/cgroup/tests/cgroup.procs
  fi
}

# The kubelet sets these values for the whole machine, unless it finds them set.
protect_settings() {
  local folder setting file
  for folder in /proc/sys/{fs,kernel,vm}; do mount --bind -o ro "$folder" "$folder"; done
  for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    file=$(mktemp -p "$KV_MACHINE")
    echo "${setting#*=}" >"$file"
    mount --bind "$file" "/proc/sys/${setting%=*}"
  done
}

if [ -z "${KV_MACHINE:-}" ]; then
  before=$(describe_machine)
  KV_MACHINE=$(mktemp -d)
  export KV_MACHINE
  plan_cgroups "kv-${KV_MACHINE##*/}" >"$KV_MACHINE/cgroups"
  trap clean_up EXIT
  status=0
  (
    enter_cgroups
    exec unshare --net --mount --uts --ipc --cgroup --pid --fork --kill-child --mount-proc --propagation private "$0" "$@"
  ) || status=$?
  diff <(echo "$before") <(describe_machine) || { echo "run.sh: the settings or files above have changed on this machine" >&2; exit 1; }
  echo "run.sh: $(wc -l <<<"$before") settings and files of this machine are unchanged"
  exit $status
fi

[ $$ = 1 ] || { echo "run.sh: KV_MACHINE is set, but this is not a new namespace" >&2; exit 1; }
mount_sys
protect_settings
mount -t tmpfs run /run
for folder in lib log; do
  mkdir "$KV_MACHINE/$folder"
  mount --bind "$KV_MACHINE/$folder" "/var/$folder"
done
mount --make-rshared /

# Machine.cs has the same address. The default route leads nowhere, but the addresses of services need one.
ip link set lo up
ip link add machine up type veth peer name nowhere
ip link set nowhere up
ip address add 192.0.2.1/24 dev machine
ip route add default dev machine
echo 1 >/proc/sys/net/ipv4/ip_forward

# This shell stays the first process, because it must reap the orphans of containerd.
"$@"
exit
