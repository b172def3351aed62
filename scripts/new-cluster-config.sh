#!/usr/bin/env bash
# Writes the configuration for N machines that form a cluster by themselves: an #cloud-config user-data file for each, and a
# common systemd unit.
# usage: new-cluster-config.sh [-o DIR] (-k CLUSTER_KEY | -d DISCOVERY_URL | -s REGISTRY) NAME...
#   -k  a key from kvnode cluster-key. Writes a folder for each host NAME instead: copy its files to /var/lib/kvnode and install
#       its kvnode.service, or pass it to install-service.sh --config. Then run kvnode init
#   -d  the URL of a discovery token
#   -s  a node or registry that creates a token (GET REGISTRY/new?size=N), such as http://10.0.0.1:2379
#   -o  the output directory (default: the current directory)
# Install NAME.user-data on each machine as /var/lib/kvnode/user-data, and kvnode.service. kvnode replaces $private_ipv4 and
# $public_ipv4 by the machine's addresses: from COREOS_PRIVATE_IPV4 and COREOS_PUBLIC_IPV4 in /etc/environment if set, otherwise
# from its network interfaces.
set -euo pipefail
usage() { sed -n '2,13s/^# \{0,1\}//p' "$0" >&2; exit 2; }
directory=. discovery='' registry='' key=''
while getopts 'o:k:d:s:' option; do
  case $option in
    o) directory=$OPTARG ;;
    k) key=$OPTARG ;;
    d) discovery=$OPTARG ;;
    s) registry=$OPTARG ;;
    *) usage ;;
  esac
done
shift $((OPTIND - 1))
[ $# -gt 0 ] || usage
[ -z "$key" ] || [ -z "$discovery$registry" ] || usage
if [ -n "$registry" ]; then
  discovery=$(curl -fsS "${registry%/}/new?size=$#")
fi
[ -n "$discovery$key" ] || usage
for name in "$@"; do
  case $name in
    '' | . | .. | *[!A-Za-z0-9._-]*) echo "new-cluster-config.sh: \"$name\" is not a valid machine name" >&2; exit 2 ;;
  esac
done

# No installer creates the service's user on these machines, so systemd does.
unit() {
  awk '/^ExecStart=/ {
    print "DynamicUser=yes"
    print "EnvironmentFile=-/etc/environment"
    $0 = "ExecStart=/usr/local/bin/kvnode --cloud-config /var/lib/kvnode/user-data"
  } 1' "$(dirname "$0")/../deploy/kvnode.service"
}

mkdir -p "$directory"
if [ -n "$key" ]; then
  for name in "$@"; do
    folder=$directory/$name
    install -d -m 0700 "$folder"
    install -m 0600 "$key" "$folder/kv.key"
    printf 'host: "%s"\njoin: "%s"\ncluster-key-file: kv.key\n' "$name" "$(IFS=,; echo "$*")" >"$folder/kvnode.yaml"
    {
      printf '#cloud-config\netcd:\n  data-dir: /var/lib/kvnode/data\n'
      sed 's/^/  /' "$folder/kvnode.yaml"
    } >"$folder/user-data"
    unit >"$folder/kvnode.service"
    echo "$folder"
  done
  exit 0
fi

for name in "$@"; do
  text=$(sed "s/@name@/$name/" "$(dirname "$0")/../deploy/user-data")
  printf '%s\n' "${text%@discovery@*}$discovery${text#*@discovery@}" >"$directory/$name.user-data"
done
unit >"$directory/kvnode.service"
echo "$directory/kvnode.service"
printf "$directory/%s.user-data\n" "$@"
