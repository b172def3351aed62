#!/usr/bin/env bash
# Creates the files of the image's base from Debian's packages: the libraries that .NET needs, CA certificates, a shell and its
# usual tools. Needs Debian or Ubuntu.
# The packages are only unpacked, because running their scripts would need root, and an emulator for another architecture.
# usage: image-base.sh FOLDER amd64|arm64
set -euo pipefail
[ $# = 2 ] || { sed -n '5s/^# //p' "$0" >&2; exit 2; }
root=$1 architecture=$2 release=trixie
packages=(base-files base-passwd ca-certificates libc-bin libgcc-s1 libssl3t64 libstdc++6 netbase tzdata
  bash coreutils dash diffutils findutils grep gzip hostname mawk ncurses-base procps sed tar)
. "$(dirname "$0")/debian.sh"
if ! command -v apt-get >/dev/null || [ ! -e $keyring ]; then
  echo "image-base.sh: this needs Debian or Ubuntu, and scripts/dev/install.sh image. On other systems, set KV_BASE_IMAGE" >&2
  exit 1
fi
umask 022
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

cat >"$work/sources.list" <<END
deb [signed-by=$keyring] $(debian_mirror Debian debian) $release main
deb [signed-by=$keyring] $(debian_mirror Debian-Security debian-security) $release-security main
END
options=(-o APT::Architecture="$architecture" -o APT::Architectures="$architecture" -o Acquire::Languages=none)
apt_in "$work" "${options[@]}" --error-on=any update
apt_in "$work" "${options[@]}" install --yes --download-only --no-install-recommends "${packages[@]}"

mkdir -p "$root/var/lib/dpkg/info"
for package in "$work"/cache/archives/*.deb; do
  # Vulnerability scanners read the list of packages, and the files of each.
  dpkg-deb --field "$package" | awk '{ print } /^Package:/ { print "Status: install ok installed" } END { print "" }' \
    >>"$root/var/lib/dpkg/status"
  dpkg-deb --vextract "$package" "$root" | sed 's|^\./$|/.|; s|^\.||; s|/$||' \
    >"$root/var/lib/dpkg/info/$(dpkg-deb --field "$package" Package).list"
done

cd "$root"
rm -rf usr/share/{info,lintian,locale,man}
find usr/share/doc -type f ! -name copyright -delete
# All files will belong to root, and no program may gain that user or group.
find . -type f -perm /6000 -exec chmod ug-s {} +

# The scripts of the packages would create these files.
cp usr/share/base-passwd/passwd.master etc/passwd
cp usr/share/base-passwd/group.master etc/group
cp usr/share/libc-bin/nsswitch.conf usr/share/base-files/profile etc
ln -s mawk usr/bin/awk
ln -s /usr/share/zoneinfo/Etc/UTC etc/localtime
mkdir -p media mnt opt srv run/lock usr/local/{bin,etc,lib,sbin,share/ca-certificates}
chmod 1777 run/lock
rmdir var/run var/lock
ln -s /run var/run
ln -s /run/lock var/lock
# Without this list, update-ca-certificates would remove the public authorities from the bundle.
(cd usr/share/ca-certificates && printf '%s\n' mozilla/*.crt) >etc/ca-certificates.conf
for certificate in usr/share/ca-certificates/mozilla/*.crt; do
  ln -s "../../../$certificate" "etc/ssl/certs/$(basename "$certificate" .crt).pem"
done
openssl rehash etc/ssl/certs
awk 1 usr/share/ca-certificates/mozilla/*.crt >etc/ssl/certs/ca-certificates.crt

echo 'app:x:1654:1654::/home/app:/bin/sh' >>etc/passwd
echo 'app:x:1654:' >>etc/group
