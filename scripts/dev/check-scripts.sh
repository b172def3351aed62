#!/usr/bin/env bash
# Runs ShellCheck on every shell script that unchecked-scripts.txt does not list. Add nothing to that list.
# Needs "scripts/dev/install.sh conda".
set -euo pipefail
cd "$(dirname "$0")/../.."
git ls-files --cached --others --exclude-standard '*.sh' |
  grep -vxFf scripts/dev/unchecked-scripts.txt |
  xargs -d '\n' artifacts/conda/bin/shellcheck --external-sources
