#!/usr/bin/env bash
# Checks the types, the lint rules and the format of the web console. With --write, it also formats the files.
# Needs "scripts/dev/install.sh interop".
set -euo pipefail
cd "$(dirname "$0")/console"
node_modules/.bin/tsc --project . --pretty false
node_modules/.bin/biome check --config-path . --error-on-warnings --colors off "$@" ../../../Node.CSharp/Console/Web
