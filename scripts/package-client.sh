#!/usr/bin/env bash
# Creates the NuGet packages for .NET applications in artifacts/packages: Kv.Client, Kv.Client.Hosting, Kv.Testing and Kv.Protocol.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/dev/compilers.sh
quiet=(-c Release -v quiet --nologo)
node=$(mktemp -d)
trap 'rm -rf "$node"' EXIT

dotnet publish Node.CSharp "${quiet[@]}" -p:AsTool=true -p:UseAppHost=false -o "$node"
for project in Common/Protocol.CSharp Clients/Client.CSharp Clients/Client.Hosting Clients/Client.Testing; do
  dotnet pack $project "${quiet[@]}" -p:NodeDirectory="$node" -o artifacts/packages
done
echo "created the packages of the .NET client in artifacts/packages"
