#!/usr/bin/env bash
# Installs missing test dependencies from Debian or Ubuntu packages, as root or with sudo. Without either, prints the command to
# run as root.
set -euo pipefail
packages=(
  btrfs-progs ca-certificates curl e2fsprogs fish fontconfig-config gcc iproute2 libc6-dev libexpat1 libgrpc-java libguava-java
  libnetty-java libnss3 libperfmark-java mount nftables nghttp2-client nginx-light openssl python3 python3-etcd
  python3-grpcio util-linux vde-switch vde-wirefilter xfsprogs zsh
)
# etcd comes from Debian's archive. Ubuntu provides its keys in a package.
[ -e /usr/share/keyrings/debian-archive-keyring.gpg ] || packages+=(debian-archive-keyring)
# These may be installed from other sources.
{ command -v node && command -v npm; } >/dev/null || packages+=(nodejs npm)
command -v javac >/dev/null || packages+=(default-jdk-headless)

missing=()
for package in "${packages[@]}"; do
  [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || missing+=("$package")
done
[ ${#missing[@]} -gt 0 ] || exit 0

install="apt-get -qq update && apt-get -qq install -y --no-install-recommends ${missing[*]}"
if [ "$(id -u)" = 0 ]; then
  as_root=(env)
elif command -v sudo >/dev/null; then
  as_root=(sudo env)
else
  echo "The tests need additional packages. Run this command as root first: $install" >&2
  exit 1
fi
"${as_root[@]}" DEBIAN_FRONTEND=noninteractive sh -c "$install" >/dev/null
echo "installed ${missing[*]}"
