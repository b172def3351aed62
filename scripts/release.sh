#!/usr/bin/env bash
# Builds all files of a release in artifacts/release, and publishes nothing. Needs Debian or Ubuntu on x64, Microsoft's build of
# the SDK, and micromamba or conda. KV_BASE_IMAGE replaces the image's Debian base.
# usage: release.sh [--tag TAG] [--certificate FILE [--password-file FILE] [--timestamp URL]] [RID...]     (default: all systems)
#   --tag          fail unless TAG is this version, with a leading v, and CHANGELOG.md has its notes
#   --certificate  sign the release; sign-release.sh describes this option and the next two
set -euo pipefail
usage=$(sed -n '4,6s/^# //p' "$0")
caller=$PWD
cd "$(dirname "$0")/.."
fail() { echo "release.sh: $1" >&2; exit 1; }
version=$(sed -n 's|.*<Version>\(.*\)</Version>|\1|p' Directory.Build.props)
signing=()
while [[ ${1:-} == -* ]]; do
  case $1 in
    --tag) scripts/dev/check-tag.sh "${2:-}" ;;
    --certificate | --password-file | --timestamp) signing+=("$1" "${2:-}") ;;
    *) break ;;
  esac
  shift 2 || break
done
[[ " $*" != *' -'* ]] || { echo "$usage" >&2; exit 2; }
[ $# -gt 0 ] || set -- linux-{x64,arm64}{,-portable} linux-musl-x64 win-x64 osx-arm64 osx-x64
[ "$(uname -sm)" = 'Linux x86_64' ] || fail "this needs Linux on x64; scripts/package.sh creates single packages on any system"

tools=$PWD/artifacts/release-tools new=artifacts/release.new
work=$(mktemp -d)
trap 'rm -rf "$work" $new' EXIT

# Fails unless the programs and libraries of an archive run on RHEL 8.
check_glibc() { # archive
  local file needed
  tar -C "$work" -xzf "$1"
  for file in "$work"/*/{kvnode,kvctl,createdump,*.so}; do
    [ -e "$file" ] || continue
    needed=$(readelf --version-info "$file" | sed -nE 's/.*GLIBC_2\.([0-9]+).*/\1/p' | sort -n | tail -n 1)
    ((needed <= 28)) || fail "${file#"$work/"} needs glibc 2.$needed, but must run on 2.28; use Microsoft's build of the SDK"
  done
  rm -r "${work:?}"/*
}

# The paths in the options are relative to the caller's directory.
sign() { env -C "$caller" "$PWD/scripts/sign-release.sh" "${signing[@]}" "$1"; }

if [ ${#signing[@]} -gt 0 ]; then
  scripts/dev/install.sh signing
  sign --check
fi
rm -rf artifacts/release $new
scripts/dev/install.sh release
if [[ " $* " == *' linux-arm64 '* ]]; then
  scripts/dev/install.sh arm64
  export KV_SYSROOT_ARM64=$PWD/artifacts/arm64/aarch64-conda-linux-gnu/sysroot
fi
KV_SYSROOT=$tools/x86_64-conda-linux-gnu/sysroot scripts/package.sh --image "$@"

mkdir $new
prefix=artifacts/packages/kvnode-$version
cp artifacts/packages/*."$version".nupkg "$prefix-image.tar" $new
for rid; do
  case $rid in linux-x64* | linux-arm64*) check_glibc "$prefix-$rid.tar.gz" ;; esac
  case $rid in
    win-*) cp "$prefix-$rid.zip" $new ;;
    linux-arm64) cp "$prefix-$rid.tar.gz" "$prefix-image-arm64.tar" $new ;;
    *) cp "$prefix-$rid.tar.gz" $new ;;
  esac
  [ ! -e "$prefix-$rid.dbg.gz" ] || cp "$prefix-$rid.dbg.gz" $new
done
"$tools/bin/helm" package deploy/helm/kv --app-version "$version" --destination $new >/dev/null
scripts/dev/sbom.sh $new
(cd $new && sha256sum -- *) >"$work/SHA256SUMS"
mv "$work/SHA256SUMS" $new
[ ${#signing[@]} = 0 ] || sign "$PWD/$new"
mv $new artifacts/release
echo "created Kv $version in artifacts/release"
