#!/usr/bin/env bash
# Tests clusters of real nodes under load while processes, networks, disks and clocks fail (tests/EndToEnd/Torture), and checks all results
# that clients received. Needs root; uses its own hosts, links and mounts, which disappear with it.
#   scripts/torture.sh --minutes 10               3 members, 5, then 1 voter with learners; reports faults, operations and violations
#   scripts/torture.sh --fault HungSync …         one lasting fault per round, during which the cluster must stay available
#   scripts/torture.sh --minutes 60 --endurance   a long run that also reports resource usage
#   scripts/torture.sh --etcd 2                   2 etcd members and 1 kvnode; with 1, the reverse
#   scripts/torture.sh --tls                      clients and members use TLS
#   scripts/torture.sh --join                     members also lose their data, and are killed while they join again
#   scripts/torture.sh --seed S …                 repeats the faults and requests of an earlier run
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
while read -r program package; do
  [ -x "$program" ] || { echo "$program is missing: apt-get install $package" >&2; exit 1; }
done <<'END'
/usr/sbin/ip iproute2
/usr/sbin/tc iproute2
/usr/sbin/nft nftables
/usr/bin/vde_switch vde-switch
/usr/bin/wirefilter vde-wirefilter
/usr/bin/gcc gcc libc6-dev
/usr/bin/unshare util-linux
/usr/sbin/fsfreeze util-linux
/usr/sbin/mkfs.ext4 e2fsprogs
/usr/sbin/mkfs.xfs xfsprogs
/usr/sbin/mkfs.btrfs btrfs-progs
END
case " $* " in *' --etcd '*) "$root/scripts/dev/install.sh" etcd >&2 ;; esac
if [ "${1:-}" = --no-build ]; then
  shift
else
  [ -n "${KVNODE:-}" ] || "$root/scripts/build.sh" >&2
  dotnet build "$root/tests/EndToEnd/Torture" -c Release -v quiet --nologo -clp:NoSummary >&2
fi
exec unshare --mount --net --pid --fork --kill-child --mount-proc --propagation private sh -c '
  mkdir -p /run/netns && mount -t tmpfs netns /run/netns && ip link set lo up && dotnet "$@"' sh "$root/tests/EndToEnd/Torture/bin/Release/net11.0/Torture.dll" "$@"
