#!/usr/bin/env bash
# Copies the sources to artifacts/mutants, plants all bugs there, and builds the tests that must find them.
# usage: build.sh [PROJECT...]   builds only these, such as tests/Simulation/Core.Exhaustive
set -euo pipefail
cd "$(dirname "$0")/../../.."
[ $# -gt 0 ] || set -- tests/Simulation/{Node.Simulation,Core.Exhaustive,Client.Simulation} tests/Unit/Core.FSharp.Tests
dotnet run --project tests/Simulation/Mutants -c Release
# The ordinary build analyzes the sources. Without the commit in the version, only changed projects are compiled again.
for project in "$@"; do
  dotnet build "artifacts/mutants/$project" -c Release -v quiet --nologo \
    -p:RunAnalyzers=false -p:EnableSourceControlManagerQueries=false
done
