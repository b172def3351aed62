#!/usr/bin/env bash
# Builds older releases from the repository's history, and tests a rolling upgrade from each and the way back.
# usage: upgrade.sh [COMMIT...]     (default: all releases)
set -euo pipefail
cd "$(dirname "$0")/../.."
[ $# -gt 0 ] || set -- 20de083 1f6cdf0 3026d32a ef593c1f 9119c55a a9c44684 1599b147
scripts/dev/install.sh etcd
for commit in "$@"; do
  release=$PWD/artifacts/releases/$(git rev-parse --short "$commit")
  if [ ! -x "$release/kvnode" ]; then
    echo "building $commit"
    sources=$(mktemp -d)
    trap 'rm -rf "$sources"' EXIT
    git archive "$commit" | tar -x -C "$sources"
    dotnet publish "$sources/Node.CSharp" -c Release -o "$release" -v quiet --nologo -p:RunAnalyzers=false -p:TreatWarningsAsErrors=false
    rm -rf "$sources"
  fi
  echo "upgrading from $commit"
  scripts/bench.sh load upgrade "$release/kvnode"
done
