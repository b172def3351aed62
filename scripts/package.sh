#!/usr/bin/env bash
# Creates packages in artifacts/packages: self-contained archives, .NET tools, the .NET client, the PowerShell
# module and, optionally, container images. release.sh turns them into a release.
# usage: package.sh [--image] [RID...]      RIDs as linux-x64 (default), linux-arm64, linux-musl-x64, win-x64, osx-arm64, osx-x64
#   --image  create an x64 image for docker load, and with linux-arm64 a second one; see package-image.sh
#   On Linux with gcc, this machine's RID gets the native kvnode, and so does linux-arm64 with KV_SYSROOT_ARM64. For the portable
#   build, append -portable to the RID.
set -euo pipefail
cd "$(dirname "$0")/.."
export DOTNET_ROLL_FORWARD=Major # "dotnet pwsh" is built for .NET 10.
image=no rids=()
for argument in "$@"; do
  case $argument in
    --image) image=yes ;;
    -*) sed -n '4,7s/^# \{0,1\}//p' "$0" >&2; exit 2 ;;
    *) rids+=("$argument") ;;
  esac
done
[ ${#rids[@]} -gt 0 ] || rids=(linux-x64)
packages=artifacts/packages
. scripts/dev/compilers.sh
project=Node.CSharp/Node.CSharp.csproj
version=$(dotnet msbuild $project -getProperty:Version)
mkdir -p $packages
quiet=(-c Release -v quiet --nologo)
case $(tar --version) in
  *GNU*) tar_options=(--owner=0 --group=0 --sort=name) ;;
  *) tar_options=(--uid 0 --gid 0 --no-xattrs --no-mac-metadata) ;;
esac
dotnet tool restore --ignore-failed-sources >/dev/null

is_native() { # RID
  [ "${KV_NATIVE:-}" != 0 ] && getconf GNU_LIBC_VERSION &>/dev/null && command -v gcc >/dev/null || return 1
  case $1-$(uname -m) in
    linux-x64-x86_64 | linux-arm64-aarch64) ;;
    linux-arm64-x86_64) [ -n "${KV_SYSROOT_ARM64:-}" ] ;;
    *) return 1 ;;
  esac
}

build_native() ( # directory, RID
  [ "$2" != linux-arm64 ] || export KV_SYSROOT=${KV_SYSROOT_ARM64:-${KV_SYSROOT:-}}
  scripts/build-native.sh "$@"
)

build_programs() { # directory, RID
  rm -rf "$1"
  if is_native "$2"; then
    build_native "$1" "$2"
  else
    echo "building the portable kvnode for ${2%-portable}"
    dotnet publish $project "${quiet[@]}" -r "${2%-portable}" --self-contained -p:UseCurrentRuntimeIdentifier=false -o "$1"
    scripts/dev/publish-kvctl.sh "$1" "${2%-portable}" --self-contained
  fi
}

pack_image() { # directory with the programs, RID
  local suffix=-arm64
  [ "$2" != linux-x64 ] || suffix=
  scripts/package-image.sh "$1" "$packages/kvnode-$version-image$suffix.tar" "$2"
}

image_rids=
if [ $image = yes ]; then
  # Get the tools before the long build.
  { command -v skopeo && command -v umoci; } >/dev/null || scripts/dev/install.sh image
  image_rids=linux-x64
  if [[ ${rids[*]} == *linux-arm64* ]]; then image_rids+=' linux-arm64'; fi
fi

# An image whose RID also gets an archive is created below, from the same programs.
for rid in $image_rids; do
  [[ " ${rids[*]} " != *" $rid "* ]] || continue
  build_programs artifacts/image "$rid"
  pack_image artifacts/image "$rid"
  rm -r artifacts/image
done

for rid in "${rids[@]}"; do
  name=kvnode-$version-$rid
  rm -f "$packages/$name.dbg.gz"
  build_programs "artifacts/$name" "$rid"
  if is_native "$rid"; then gzip -nc Node.CSharp/bin/native/Release/*/"$rid"/native/kvnode.dbg >"$packages/$name.dbg.gz"; fi
  if [[ " $image_rids " == *" $rid "* ]]; then pack_image "artifacts/$name" "$rid"; fi
  cp deploy/kvnode.service scripts/install-service.sh scripts/install-service.ps1 "artifacts/$name/"
  # The manual, with the files that it links to.
  tar -cf - {README,CHANGELOG,ARCHITECTURE,CONTRIBUTING,scripts/README}.md docs deploy PSModule/Help/*.md | tar -xf - -C "artifacts/$name"
  tar -C artifacts -czf "$packages/$name.tar.gz" "${tar_options[@]}" "$name"
  echo "created $packages/$name.tar.gz"
  if [[ $rid == win-* ]]; then
    rm -f "$packages/$name.zip"
    dotnet pwsh -NoProfile -Command "[IO.Compression.ZipFile]::CreateFromDirectory('artifacts/$name', '$packages/$name.zip', 'Optimal', \$true)"
    echo "created $packages/$name.zip"
  fi
  rm -rf "artifacts/$name"
done

pack_tool() { # package id, project, dotnet pack options...
  dotnet pack "${@:2}" "${quiet[@]}" -p:AsTool=true -o $packages
  echo "created $packages/$1.$version.nupkg"
}
pack_tool kvnode $project
pack_tool kvctl Clients/Ctl.CSharp/Ctl.CSharp.csproj
pack_tool kvctl-etcdctl Clients/Ctl.CSharp/Ctl.CSharp.csproj -p:AsEtcdctl=true
scripts/package-client.sh

dotnet pwsh -NoProfile -File scripts/package-module.ps1
