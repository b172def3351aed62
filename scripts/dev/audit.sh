#!/usr/bin/env bash
# Fails if a dependency has a security advisory, or if the advisories cannot be read.
# usage: audit.sh [PROJECT]     (default: Mixed.sln)
set -euo pipefail
dotnet restore "${1:-$(dirname "$0")/../../Mixed.sln}" --force --no-http-cache -p:FailOnAdvisories=true -p:NuGetAuditMode=all
