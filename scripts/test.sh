#!/usr/bin/env bash
# Builds and tests Kv. The last lines are the failures and "N passed, N failed"; logs and reports are in TestResults.
# usage: test.sh [TIER...]     --help lists the tiers; the default needs only the .NET SDK
# With STRICT_BUILD=1, formatters and analyzers also run, and warnings are errors.
cd "$(dirname "$0")/.." || exit
command -v dotnet >/dev/null || { echo "test.sh: install the .NET SDK 11 first" >&2; exit 1; }
export DOTNET_NOLOGO=1
. scripts/dev/dotnet-root.sh
# Without the ICU libraries, the SDK and PowerShell start only in this mode.
if [[ $(ulimit -c 0; dotnet --version 2>&1) == *ICU* ]]; then export DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1; fi
echo "Building the test runner"
exec dotnet run --project tests/Support/Runner --disable-build-servers -- "$@"
