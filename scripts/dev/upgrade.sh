#!/usr/bin/env bash
# Builds the previous release from the repository's history, and tests a rolling upgrade and the way back.
# usage: upgrade.sh
set -euo pipefail
cd "$(dirname "$0")/../.."
scripts/dev/install.sh etcd previous
scripts/bench.sh load upgrade "$PWD/artifacts/previous/0.8.0/kvnode/kvnode"
