#!/usr/bin/env bash
# Builds a release for PackageTests. The base of the container image comes from a local registry, so that no other is needed.
# usage: make-packages.sh [RID...]     (default: both builds for linux-x64)
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
[ $# -gt 0 ] || set -- linux-x64 linux-x64-portable
work=$(mktemp -d)
trap 'kill ${registry:-} 2>/dev/null || true; rm -rf "$work"' EXIT

# Build the base image from this machine: the libraries that .NET needs but not .NET itself, and the user of Microsoft's images.
base=$work/base
dotnet=$(dirname "$(readlink -f "$(command -v dotnet)")")
mkdir -p "$base"/{dev,etc,home/app,proc,tmp,usr/{bin,lib,lib64}}
ln -s usr/{lib,lib64} "$base"
# Package names differ between distributions, so the linker lists the files.
mapfile -t libraries < <(/sbin/ldconfig -p | awk '$1 ~ /^lib(ssl\.so\.3|(dl|pthread|rt)\.so\.[0-9])$/ { print $NF }')
{ printf '%s\n' "${libraries[@]}"; ldd "$dotnet/dotnet" "${libraries[@]}" | grep -oP '/\S+(?= \()'; } |
  sort -u | xargs cp -L --parents -t "$base"
echo 'app:x:1654:1654::/home/app:/bin/sh' >"$base/etc/passwd"
chmod 1777 "$base/tmp"
tar -C "$base" --owner=0 --group=0 --exclude=./home/app -cf "$work/base.tar" .
tar -C "$base" --owner=1654 --group=1654 -rf "$work/base.tar" ./home/app

port=$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
python3 "$here/registry.py" "$port" "$work/base.tar" 2>/dev/null &
registry=$!
until (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do sleep 0.1; done
cd "$here/../../../.."
KV_BASE_IMAGE=localhost:$port/base:latest scripts/release.sh "$@"

# The next build in this clone finds the intermediate files of the release.
rm -rf artifacts/after-release
dotnet publish Node.CSharp -c Release -v quiet --nologo -o artifacts/after-release
