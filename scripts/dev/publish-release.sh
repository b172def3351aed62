#!/usr/bin/env bash
# Publishes the files of a release on GitHub, under a tag that has been pushed. Needs Linux and GitHub's program gh, which takes the
# repository from GH_REPO and the login from GH_TOKEN. If it fails, run it again: it completes the same release.
# usage: publish-release.sh FOLDER TAG
set -euo pipefail
[ $# = 2 ] || { sed -n '4s/^# //p' "$0" >&2; exit 2; }
folder=$1 tag=$2 version=${2#v}
scripts=$(dirname "$0")
fail() { echo "publish-release.sh: $1" >&2; exit 1; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

check_files() {
  local file
  [ -f "$folder/kvnode.$version.nupkg" ] || fail "$folder does not contain a release of Kv $version"
  (cd "$folder" && sha256sum --check --quiet SHA256SUMS >&2) || fail "the files in $folder do not match SHA256SUMS"
  cut -c 67- "$folder/SHA256SUMS" >"$work/listed"
  for file in "$folder"/*; do
    [[ ${file##*/} =~ ^SHA256SUMS(\.p7s)?$ ]] || grep -qxF "${file##*/}" "$work/listed" || fail "$file is not in SHA256SUMS"
  done
}

# GH_REPO is OWNER/NAME or HOST/OWNER/NAME. A link without the host works on each GitHub server.
files_url() {
  [[ ${GH_REPO:-} =~ [^/]+/[^/]+$ ]] || fail "set GH_REPO to the repository, as OWNER/NAME"
  echo "/${BASH_REMATCH[0]}/blob/$tag"
}

# The release exists if someone has created it on its web page, or if an earlier run has left a draft. It keeps its title, and its
# notes unless they are empty.
complete_release() { # the release's current notes
  local options=(--draft=false)
  [ -n "$1" ] || options+=(--notes-file "$work/notes")
  gh release upload "$tag" "$folder"/* --clobber
  gh release edit "$tag" "${options[@]}"
}

"$scripts/check-tag.sh" "$tag"
url=$(files_url)
"$scripts/release-notes.sh" "$version" "$url" >"$work/notes"
check_files

if current_notes=$(gh release view "$tag" --json body --jq .body 2>"$work/error"); then
  complete_release "$current_notes"
elif grep -q 'release not found' "$work/error"; then
  gh release create "$tag" "$folder"/* --verify-tag --title "Kv $version" --notes-file "$work/notes"
else
  # GitHub allows several drafts for one tag, so creating a release after another error could add a second one.
  fail "cannot look up the release $tag: $(cat "$work/error")"
fi
