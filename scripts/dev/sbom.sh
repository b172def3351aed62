#!/usr/bin/env bash
# Adds software bills of materials in the format CycloneDX to a release that this clone has just built: one for the programs, the
# module and the packages, and one for the Debian packages of each image. Needs the tools from install.sh release.
# usage: sbom.sh FOLDER
set -euo pipefail
[ $# = 1 ] || { sed -n '4s/^# //p' "$0" >&2; exit 2; }
release=$(cd "$1" && pwd)
cd "$(dirname "$0")/../.."
version=$(sed -n 's|.*<Version>\(.*\)</Version>|\1|p' Directory.Build.props)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Syft reads the manifests that the SDK writes. They have the ids and versions of the NuGet packages, under which advisories are
# published. A library's own metadata often differs, and a native program has none.
collect_manifests() {
  local file name rid
  for file in "$release"/*; do
    name=${file##*/}
    mkdir "$work/$name"
    case $name in
      *.nupkg | *.zip) unzip -q "$file" -d "$work/$name" ;;
      *.tar.gz) tar -xzf "$file" -C "$work/$name" ;;
    esac
    find "$work/$name" ! -type d ! -name '*.deps.json' -delete
    # Only native builds have debug symbols.
    if [[ $name == *.dbg.gz ]]; then
      rid=${name#"kvnode-$version-"}
      cp Node.CSharp/bin/native/Release/*/"${rid%.dbg.gz}"/kvnode.deps.json "$work/$name"
    fi
  done
  # This project references all libraries of the module.
  cp PSModule/Formats/bin/Release/*/Kv.Formats.deps.json "$work"
  # The console's libraries are copies of npm packages, whose first lines have their versions.
  describe_copy uPlot.js uplot MIT
  describe_copy preact.js preact MIT
  describe_copy htm.js htm Apache-2.0
}

describe_copy() { # file, package, license
  mkdir "$work/$2"
  sed -n '1s/.*(v\([0-9.]*\)).*/{"name": "'"$2"'", "version": "\1", "license": "'"$3"'"}/p' \
    "Node.CSharp/Console/Web/lib/$1" >"$work/$2/package.json"
}

scan() { # source, name, catalogers
  SYFT_CHECK_FOR_APP_UPDATE=false SYFT_FILE_METADATA_SELECTION=none artifacts/release-tools/bin/syft scan "$1" --quiet \
    --source-name "$2" --source-version "$version" --override-default-catalogers "$3" --output cyclonedx-json
}

# Syft lists a package once for each manifest. It also takes two kinds of entries for packages of nuget.org: Kv's own projects,
# and the runtime, whose id has a prefix in manifests.
tidy() {
  jq '
    walk(if type == "string" then sub("[?&]package-id=.*"; "") | sub("runtimepack\\."; "") else . end)
    | .metadata.component.type = "application"
    | .components |= (map(select(.name | test("^(Kv\\.|kvnode$|kvctl$)") | not) | del(.properties)) | unique_by(."bom-ref"))
    | [.components[]."bom-ref"] as $all
    | .dependencies = [{ ref: .metadata.component."bom-ref", dependsOn: $all }] + (.dependencies
        | map(select(.ref | IN($all[]))) | group_by(.ref)
        | map({ ref: .[0].ref, dependsOn: (map(.dependsOn[]?) | unique) }))'
}

collect_manifests
scan "dir:$work" Kv dotnet-deps-binary-cataloger,javascript-package-cataloger | tidy >"$release/kv-$version.cdx.json"
for image in "$release"/kvnode-*-image*.tar; do
  scan "docker-archive:$image" kvnode dpkg-db-cataloger >"${image%.tar}.cdx.json"
done
