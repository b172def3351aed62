#!/usr/bin/env bash
# Creates the container image kvnode:latest from built programs, as an archive for docker load. Needs skopeo and umoci.
# usage: package-image.sh FOLDER ARCHIVE [RID]     RID is linux-x64 (default) or linux-arm64
#   FOLDER has kvnode and kvctl as a native or self-contained build, because the image has no .NET.
#   KV_BASE_IMAGE=NAME   build on this image from a registry instead of Debian's packages
set -euo pipefail
usage() { sed -n '3,5s/^# //p' "$0" >&2; exit 2; }
fail() { echo "package-image.sh: $1" >&2; exit 1; }
[ $# = 2 ] || [ $# = 3 ] || usage
programs=$1 archive=$2 scripts=$(dirname "$0")
case ${3:-linux-x64} in
  linux-x64) architecture=amd64 ;;
  linux-arm64) architecture=arm64 ;;
  *) usage ;;
esac
[ -x "$programs/kvnode" ] || fail "there is no kvnode in $programs"
if [ -e "$programs/kvnode.dll" ] && [ ! -e "$programs/libcoreclr.so" ]; then
  fail "the kvnode in $programs needs an installed .NET; use a native or self-contained build"
fi
for tool in skopeo umoci; do
  command -v $tool >/dev/null || fail "install $tool first; on Debian or Ubuntu, run scripts/dev/install.sh image"
done
version=$(sed -n 's|.*<Version>\(.*\)</Version>|\1|p' "$scripts/../Directory.Build.props")
umask 022
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
image=$work/layout:kvnode

add_layer() { # description, owner, folder, path in the folder
  local options
  case $(tar --version) in
    *GNU*) options=(--owner="$2" --group="$2" --sort=name) ;;
    *) options=(--uid "$2" --gid "$2" --no-xattrs --no-mac-metadata) ;;
  esac
  tar -C "$3" -cf "$work/layer.tar" --numeric-owner "${options[@]}" "$4"
  umoci raw add-layer --image "$image" --history.created_by "$1" "$work/layer.tar"
}

if [ -n "${KV_BASE_IMAGE:-}" ]; then
  options=(--quiet)
  # Like Docker, allow plain HTTP for a registry on this machine.
  case $KV_BASE_IMAGE in localhost[:/]* | 127.0.0.1[:/]*) options+=(--src-tls-verify=false) ;; esac
  skopeo --override-os linux --override-arch $architecture copy "${options[@]}" "docker://$KV_BASE_IMAGE" "oci:$image"
  umoci config --image "$image" --no-history --config.label "org.opencontainers.image.base.name=$KV_BASE_IMAGE"
else
  "$scripts/dev/image-base.sh" "$work/base" $architecture
  umoci init --layout "$work/layout"
  umoci new --image "$image"
  add_layer "Debian's packages" 0 "$work/base" .
  mkdir -p "$work/home/app"
  add_layer "the home of the user app" 1654 "$work" home/app
fi

# The working directory belongs to the user, because it has the default data directory.
mkdir "$work/app"
cp -RP "$programs/." "$work/app"
rm -f "$work"/app/*.dbg
chmod -R a+rX "$work/app"
add_layer "kvnode and kvctl" 1654 "$work" app

# Kubernetes can verify that the user is not root only if it is a number. The image sets no flags or ETCD_ variables, which could
# conflict with those of the operator.
umoci config --image "$image" --no-history --os linux --architecture $architecture --clear config.cmd \
  --created "$(date -u +%Y-%m-%dT%H:%M:%SZ)" \
  --config.user 1654 --config.workingdir /app --config.entrypoint /app/kvnode \
  --config.exposedports 2379/tcp --config.exposedports 2380/tcp \
  --config.env PATH=/app:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
  --config.env APP_UID=1654 --config.env DOTNET_RUNNING_IN_CONTAINER=true \
  --config.label org.opencontainers.image.title=kvnode \
  --config.label "org.opencontainers.image.description=A replicated key-value store with the protocols of etcd." \
  --config.label "org.opencontainers.image.version=$version" \
  --config.label "org.opencontainers.image.created=$(date -u +%Y-%m-%dT%H:%M:%SZ)"

skopeo copy --quiet "oci:$image" "docker-archive:$work/image.tar:kvnode:latest"
mv -f "$work/image.tar" "$archive"
echo "created $archive"
