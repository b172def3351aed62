#!/usr/bin/env bash
# Builds a release for PackageTests.
# usage: make-packages.sh [RID...]     (default: both builds for linux-x64)
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
[ $# -gt 0 ] || set -- linux-x64 linux-x64-portable
cd "$here/../../../.."
scripts/release.sh "$@"

# The next build in this clone finds the intermediate files of the release.
rm -rf artifacts/after-release
dotnet publish Node.CSharp -c Release -v quiet --nologo -o artifacts/after-release
