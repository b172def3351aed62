#!/usr/bin/env bash
# Finds the archive of one system in a release, and runs check-archive.sh on it. Archives for Linux run in a Docker container that
# has no .NET. The others run on this machine, which must have their system.
# usage: check-system.sh FOLDER SYSTEM     for example: check-system.sh artifacts/release linux-x64
set -euo pipefail
[ $# = 2 ] || { sed -n '4s/^# //p' "$0" >&2; exit 2; }
folder=$(cd "$1" && pwd) system=$2
scripts=$(cd "$(dirname "$0")" && pwd)

# The extension is exact, because the debug symbols have the same name as the archive.
case $system in
  win-*) extension=zip ;;
  *) extension=tar.gz ;;
esac
archives=("$folder"/kvnode-*-"$system.$extension")
if [ ${#archives[@]} != 1 ] || [ ! -f "${archives[0]}" ]; then
  echo "check-system.sh: $1 must contain exactly one file kvnode-VERSION-$system.$extension" >&2
  exit 1
fi

check_in_container() { # image, command that installs the missing packages
  docker run --rm -v "$scripts:/kv-scripts:ro" -v "$folder:/kv-release:ro" "$1" \
    sh -c "$2"' && exec "$@"' sh /kv-scripts/check-archive.sh "/kv-release/${archives[0]##*/}"
}

case $system in
  linux-musl-*) check_in_container alpine:3 'apk add libstdc++ libssl3' ;;
  # AlmaLinux 8 has glibc 2.28, the oldest that Kv supports.
  linux-*) check_in_container almalinux:8 'dnf install -y tar gzip' ;;
  *) "$scripts/check-archive.sh" "${archives[0]}" ;;
esac
