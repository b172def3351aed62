#!/usr/bin/env bash
# Fails unless this clone can be published under a tag. It takes no time, so it runs before the long build of a release.
# usage: check-tag.sh TAG
set -euo pipefail
cd "$(dirname "$0")/../.."
version=$(sed -n 's|.*<Version>\(.*\)</Version>|\1|p' Directory.Build.props)
if [ "${1:-}" != "v$version" ]; then
  echo "check-tag.sh: the tag must be v$version, the version in Directory.Build.props" >&2
  exit 1
fi
# Resolved links count towards the limit of the notes.
scripts/dev/release-notes.sh "$version" "/${GITHUB_REPOSITORY:-owner/name}/blob/$1" >/dev/null
