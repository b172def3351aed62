#!/usr/bin/env bash
# Installs the programs that tests and benchmarks need, unless they exist. Needs Debian or Ubuntu.
# usage: install.sh NAME...
#   etcd        etcd 3.5 and 3.4 with their tools, in artifacts/etcd and artifacts/etcd34
#   conda       SeaweedFS (an S3 server), actionlint and ShellCheck, in artifacts/conda; needs micromamba or conda
#   clients     etcd clients in other languages, shells, proxies, gdb and Chromium; as root or with sudo
#   system      tools for networks and file systems; as root or with sudo
#   machines    systemd, ssh, sudo, and an SSH server in artifacts/sshd; as root or with sudo
#   domain      a small Debian with Samba's domain controller, SSSD and MIT Kerberos, in artifacts/domain; as root or with sudo
#   previous    Kv 0.8.0, in artifacts/previous
#   compiler    a C compiler; as root or with sudo
#   image       skopeo and umoci, which build container images; as root or with sudo
#   kubernetes  Helm, Kubernetes, CoreDNS and containerd, in artifacts/kubernetes; needs micromamba or conda, and root or sudo
#   old-chart   the chart and the self-contained kvnode of Kv 0.8.0, in artifacts/old-chart
#   release     a C compiler, the tools for images, and Helm, Syft and glibc 2.28 in artifacts/release-tools; needs micromamba or conda
#   signing     osslsigncode 2.8 or later, OpenSSL and zip; as root or with sudo
#   arm64       a cross compiler, and glibc 2.28 in artifacts/arm64; needs micromamba or conda
#   vault       HashiCorp Vault, in artifacts/vault; needs micromamba or conda
#   wine        Wine 10, in artifacts/wine
#   pwsh        the official build of PowerShell 7.6, in artifacts/pwsh; needs micromamba or conda
#   pwsh74      PowerShell 7.4 with .NET 8, in artifacts/pwsh74; needs only the .NET SDK
set -euo pipefail
usage=$(sed -n '3,21s/^# //p' "$0")
cd "$(dirname "$0")/../.."

fail() {
  echo "install.sh: $1" >&2
  exit 1
}

packages() { # names...
  local package missing=() as_root=(env)
  command -v apt-get >/dev/null || fail "this needs Debian or Ubuntu"
  for package in "$@"; do
    [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || missing+=("$package")
  done
  [ ${#missing[@]} -gt 0 ] || return 0
  local install="apt-get -qq update && apt-get -qq install -y --no-install-recommends ${missing[*]}"
  if [ "$(id -u)" != 0 ]; then
    command -v sudo >/dev/null || fail "packages are missing. Run this command as root: $install"
    as_root=(sudo env)
  fi
  "${as_root[@]}" DEBIAN_FRONTEND=noninteractive sh -c "$install" >/dev/null || fail "cannot install ${missing[*]}"
  echo "installed ${missing[*]}"
}

. scripts/dev/debian.sh

# Unpacks packages of a Debian release, without their dependencies.
unpack() ( # directory, release, packages...
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  mkdir -p "$1"
  echo "deb [signed-by=$keyring] $(debian_mirror Debian debian) $2 main" >"$work/sources.list"
  { apt_in "$work" update && apt_in "$work" download "${@:3}"; } || fail "cannot download $3 from Debian $2"
  for package in "$work"/*.deb; do dpkg-deb -x "$package" "$1"; done
)

unpack_etcd() { # directory, release
  [ ! -x "$1/etcd" ] || return 0
  unpack "$1/root" "$2" etcd-server etcd-client
  mv "$1"/root/usr/bin/etcd?* "$1/root/usr/bin/etcd" "$1/"
  rm -r "$1/root"
}

install_etcd() {
  if [ -x artifacts/etcd/etcd ] && [ -x artifacts/etcd34/etcd ]; then return; fi
  [ -e $keyring ] || packages debian-archive-keyring
  unpack_etcd artifacts/etcd trixie &
  unpack_etcd artifacts/etcd34 bookworm
  wait $!
}

# Stop-KvNode needs Wine 10, which needs a newer C library than the machine may have. So Wine gets its own libraries.
install_wine() {
  local root=$PWD/artifacts/wine
  local libraries=$root/usr/lib/x86_64-linux-gnu
  [ "$(uname -sm)" = 'Linux x86_64' ] || fail "Wine needs Linux on x86-64"
  packages bsdutils debian-archive-keyring iproute2 mount patchelf
  if [ -L "$root/usr/lib/wine/wineserver" ] && "$root/usr/lib/wine/wineserver" --version &>/dev/null; then return; fi
  rm -rf "$root"
  unpack "$root" trixie wine64 libwine libz-mingw-w64 libc6 libgcc-s1 libunwind8 liblzma5
  # Wine looks for these files in other places.
  ln -s . "$root/usr/share/wine/wine"
  cp "$root/usr/x86_64-w64-mingw32/lib/zlib1.dll" "$libraries/wine/x86_64-windows"
  # Wine installs only libraries that have this mark in their header.
  printf 'Wine builtin DLL\0' | dd of="$libraries/wine/x86_64-windows/zlib1.dll" bs=1 seek=64 conv=notrunc status=none
  patchelf --set-interpreter "$libraries/ld-linux-x86-64.so.2" "$root"/usr/lib/wine/wine{,server}64
  patchelf --force-rpath --set-rpath "$libraries" "$root"/usr/lib/wine/wine{,server}64
  ln -sf wineserver64 "$root/usr/lib/wine/wineserver"
}

# With libhostfxr.so next to it, pwsh takes .NET from its own folder. The programs that it starts still use the machine's .NET.
unpack_pwsh() { # directory, version of PowerShell, version of .NET
  local project=tests/Support/Shells/Packages.proj runtime=$1/shared/Microsoft.NETCore.App/$3 cache system
  [ "$(cat "$1/installed" 2>/dev/null)" != "$2 $3" ] || return 0
  dotnet restore $project -v quiet -p:ShellVersion="$2" -p:RuntimeVersion="$3" || fail "cannot download PowerShell $2"
  cache=$(dotnet msbuild $project -getProperty:NuGetPackageRoot)
  system=$(dotnet msbuild $project -getProperty:NETCoreSdkPortableRuntimeIdentifier)
  [ "$system" = linux-x64 ] || fail "the package of PowerShell $2 has a launcher only for Linux on x86-64"
  rm -rf "$1"
  mkdir -p "$runtime"
  cp -r "$cache/powershell/$2"/tools/*/any/unix/. "$1"
  cp "$cache/microsoft.netcore.app.runtime.$system/$3/runtimes/$system"/{native,lib/*}/* "$runtime"
  cp "$runtime/libhostfxr.so" "$1"
  chmod 755 "$1/pwsh"
  echo "$2 $3" >"$1/installed"
}

install_pwsh74() { unpack_pwsh artifacts/pwsh74 7.4.22 8.0.31; }

from_conda_forge() { # directory, packages...
  local tool
  for tool in micromamba mamba conda "${CONDA:-}/bin/conda"; do
    if command -v "$tool" >/dev/null; then
      "$tool" create -y -q -p "$PWD/$1" --override-channels -c conda-forge "${@:2}"
      return
    fi
  done
  fail "${*:2} come from conda-forge. Install micromamba first (https://mamba.readthedocs.io)"
}

install_conda() {
  local bin=artifacts/conda/bin
  if [ -x $bin/weed ] && [ -x $bin/actionlint ] && [ -x $bin/shellcheck ]; then return; fi
  from_conda_forge artifacts/conda seaweedfs=4 actionlint shellcheck
}

install_pwsh() {
  [ -x artifacts/pwsh/bin/pwsh ] || from_conda_forge artifacts/pwsh powershell=7.6
}

install_vault() {
  [ -x artifacts/vault/bin/vault ] || from_conda_forge artifacts/vault vault=2
}

install_image() {
  packages debian-archive-keyring openssl skopeo umoci
}

install_kubernetes() {
  packages conntrack debian-archive-keyring iproute2 iptables libseccomp2 mount util-linux
  if ! ls artifacts/kubernetes/bin/{coredns,helm,kubectl,kube-apiserver,kubelet} &>/dev/null; then
    rm -rf artifacts/kubernetes
    from_conda_forge artifacts/kubernetes coredns kubernetes-helm=4 kubernetes-{client,node,server}=1.34
  fi
  # Installing containerd's package would start it on this machine.
  [ -x artifacts/kubernetes/debian/usr/bin/containerd ] ||
    unpack artifacts/kubernetes/debian bookworm containerd runc containernetworking-plugins busybox-static
}

install_release() {
  install_compiler
  install_image
  packages jq unzip
  if ! ls artifacts/release-tools/bin/{helm,syft} &>/dev/null; then
    rm -rf artifacts/release-tools
    from_conda_forge artifacts/release-tools kubernetes-helm=4 syft=1 sysroot_linux-64=2.28
  fi
}

# Debian 12 has a version that cannot sign PowerShell files.
install_signing() {
  packages debian-archive-keyring openssl osslsigncode unzip zip
  dpkg --compare-versions "$(dpkg-query -W -f '${Version}' osslsigncode)" ge 2.8 ||
    [ -x artifacts/signing/usr/bin/osslsigncode ] || unpack artifacts/signing bookworm-backports osslsigncode
}

install_arm64() {
  packages gcc-aarch64-linux-gnu
  [ -d artifacts/arm64/aarch64-conda-linux-gnu ] || from_conda_forge artifacts/arm64 sysroot_linux-aarch64=2.28
}

install_clients() {
  local project more=()
  # These may come from other sources.
  { command -v node && command -v npm; } >/dev/null || more+=(nodejs npm)
  command -v javac >/dev/null || more+=(default-jdk-headless)
  [ -n "${CHROMIUM:-}" ] || command -v chromium google-chrome >/dev/null || more+=(chromium-headless-shell)
  packages curl fish fontconfig-config gdb libgrpc-java libguava-java libnetty-java libperfmark-java nghttp2-client \
    nginx-light openssl procps python3 python3-etcd python3-etcd3 python3-grpcio zsh "${more[@]}"
  # Installing the package would start it on this machine.
  [ -e $keyring ] || packages debian-archive-keyring
  [ -x artifacts/haproxy/usr/sbin/haproxy ] || unpack artifacts/haproxy bookworm haproxy liblua5.3-0 libopentracing-c-wrapper0 libopentracing1
  for project in tests/EndToEnd/Server.Tests/OtherClients/{NpmEtcd3,NodeEtcd} scripts/dev/console; do
    [ "$project/node_modules/.package-lock.json" -nt "$project/package-lock.json" ] ||
      npm ci --prefix "$project" --ignore-scripts --no-audit --no-fund --loglevel error
  done
}

install_system() {
  packages btrfs-progs curl e2fsprogs gdb iproute2 mount nftables openssl procps python3 util-linux vde-switch vde-wirefilter xfsprogs
}

# Installing the server's package would start it on this machine.
install_machines() {
  packages debian-archive-keyring iproute2 mount nftables openssh-client openssl sudo systemd util-linux
  [ -x artifacts/sshd/usr/sbin/sshd ] || unpack artifacts/sshd bookworm openssh-server libwrap0 libnsl2
}

# Installing these packages would start their servers on this machine. So they get a root directory of their own.
install_domain() (
  packages debian-archive-keyring iproute2 libgssapi-krb5-2 mount nftables util-linux
  [ ! -e artifacts/domain/installed ] || return 0
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  echo "deb [signed-by=$keyring] $(debian_mirror Debian debian) bookworm main" >"$work/sources.list"
  apt_in "$work" update && apt_in "$work" install -y --download-only --no-install-recommends base-files coreutils dash krb5-admin-server \
    krb5-kdc krb5-user libsasl2-modules-gssapi-mit libsss-nss-idmap0 samba samba-ad-provision samba-dsdb-modules \
    samba-vfs-modules sssd-ad winbind >/dev/null ||
    fail "cannot download Samba from Debian bookworm"
  mkdir -p artifacts/domain
  for package in "$work"/cache/archives/*.deb; do dpkg-deb -x "$package" artifacts/domain; done
  touch artifacts/domain/installed
)

install_previous() {
  local folder=artifacts/previous/0.8.0 sources part
  [ ! -e "$folder/Kv/Kv.psd1" ] || return 0
  echo "building Kv 0.8.0, whose clusters must stay manageable"
  sources=$(mktemp -d)
  git archive a437b640 | tar -x -C "$sources" ||
    fail "this needs the repository's history: run git fetch --unshallow"
  KV_NATIVE=0 "$sources/scripts/dev/publish-kvctl.sh" "$PWD/$folder/kvnode"
  for part in Node.CSharp:kvnode PSModule:Kv; do
    dotnet publish "$sources/${part%:*}" -c Release -o "$folder/${part#*:}" -v quiet --nologo \
      -p:RunAnalyzers=false -p:TreatWarningsAsErrors=false
  done
  rm -rf "$sources"
}

# An image has no .NET, so it cannot run the builds of install_previous.
install_old-chart() {
  local folder=artifacts/old-chart sources
  ! grep -qsx 'version: 0.8.0' $folder/deploy/helm/kv/Chart.yaml || return 0
  rm -rf $folder
  echo "building Kv 0.8.0, whose pods must be upgradable"
  sources=$(mktemp -d)
  git archive a437b640 | tar -x -C "$sources" || fail "this needs the repository's history: run git fetch --unshallow"
  dotnet publish "$sources/Node.CSharp" -c Release -o $folder/kvnode -v quiet --nologo --self-contained \
    -p:PublishReadyToRun=false -p:RunAnalyzers=false -p:TreatWarningsAsErrors=false
  mv "$sources/deploy" $folder
  rm -rf "$sources"
}

install_compiler() {
  packages gcc libc6-dev
}

for name in "${@:-}"; do
  declare -F "install_$name" >/dev/null || { echo "$usage" >&2; exit 2; }
  "install_$name"
done
