#!/usr/bin/env bash
# Prints the top section of CHANGELOG.md as the notes of a GitHub release. Fails if that section belongs to another version, is
# empty, or is too long for GitHub.
# usage: release-notes.sh VERSION [URL]     URL is the address of the release's sources, and precedes each relative link
set -euo pipefail
version=${1:?usage: release-notes.sh VERSION [URL]} url=${2:-}
changelog=$(dirname "$0")/../../CHANGELOG.md
fail() { echo "release-notes.sh: $1" >&2; exit 1; }

# GitHub's limit counts characters, and a text never has more characters than bytes.
maximum_bytes=125000

# A release page shows every line break, so the lines of each paragraph and list item are joined.
join_wrapped_lines() {
  awk '
    /^ *```/ { in_code = !in_code }
    { is_text = !in_code && NF > 0 && !/^ *(```|#+ |\|)/ }
    follows_text && is_text && !/^ *([-*>]|[0-9]+\.) / { sub(/^ +/, ""); printf " %s", $0; next }
    { printf "%s%s", (NR > 1 ? "\n" : ""), $0; follows_text = is_text }'
}

# A release page is not a file of the repository, so relative links lead nowhere.
resolve_links() {
  [ -n "$url" ] || { cat; return; }
  sed -E "/^ *\`\`\`/,/^ *\`\`\`/b; s|\]\(#|](CHANGELOG.md#|g; s|\]\(([^/:)][^:)]*)\)|]($url/\1)|g"
}

heading=$(awk '/^## / { print; exit }' "$changelog")
[ "$heading" = "## $version" ] || fail "the top section of CHANGELOG.md must be '## $version', but is '$heading'"

notes=$(awk '/^ *```/ { in_code = !in_code } !in_code && /^## / { section++; next } section == 1' "$changelog" |
  sed -n '/[^ ]/,$p' | join_wrapped_lines | resolve_links)
[ -n "$notes" ] || fail "the section $version of CHANGELOG.md is empty"
bytes=$(($(printf '%s\n' "$notes" | wc -c)))
[ $bytes -le $maximum_bytes ] || fail "the notes have $bytes bytes, but GitHub's maximum is $maximum_bytes; shorten CHANGELOG.md"
printf '%s\n' "$notes"
