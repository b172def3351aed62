#!/usr/bin/env bash
# Copies the sources to artifacts/mutants, plants all bugs there, and builds both simulators.
set -euo pipefail
cd "$(dirname "$0")/../.."
dotnet run --project tests/Mutants -c Release
# The ordinary build analyzes the sources. Without the commit in the version, only changed projects are compiled again.
dotnet build artifacts/mutants/tests/Simulation -c Release -v quiet --nologo \
  -p:RunAnalyzers=false -p:EnableSourceControlManagerQueries=false
