#!/usr/bin/env bash
# Fills artifacts/windows with the programs that run.sh needs. Run "dotnet tool restore" first.
# usage: build.sh [PART...]     tools (.NET, PowerShell and Pester), kvnode, kvctl or module; the default is all of them
set -euo pipefail
cd "$(dirname "$0")/../../../.."
export DOTNET_ROLL_FORWARD=Major # "dotnet pwsh" is built for .NET 10.
out=artifacts/windows
project=tests/EndToEnd/Windows/Wine/Packages.proj
publish=(dotnet publish -c Release -v quiet --nologo)
program=(-r win-x64 -p:UseCurrentRuntimeIdentifier=false -p:RunAnalyzers=false -o $out/kvnode)

property() { dotnet msbuild $project "-getProperty:$1"; }

build_tools() {
  dotnet restore $project -v quiet
  packages=$(property NuGetPackageRoot)
  version=$(property BundledNETCoreAppPackageVersion)
  rm -rf $out/{dotnet,pwsh,Pester}
  for name in Microsoft.{NETCore,AspNetCore,WindowsDesktop}.App; do
    mkdir -p "$out/dotnet/shared/$name/$version"
    find "$packages/${name,,}.runtime.win-x64/$version/runtimes" -type f ! -name '*.resources.dll' \
      -exec cp -t "$out/dotnet/shared/$name/$version" {} +
  done
  install -D -t "$out/dotnet/host/fxr/$version" "$out/dotnet/shared/Microsoft.NETCore.App/$version/hostfxr.dll"
  cp -r "$(dotnet pwsh -NoProfile -Command '$PSHOME')/../win" $out/pwsh
  cp -r "$(property PkgPester)/tools" $out/Pester
  # Pester would ask these cmdlets for the name of the system, and they fail under Wine.
  rm -r $out/pwsh/Modules/CimCmdlets
}

build_kvnode() { "${publish[@]}" Node.CSharp "${program[@]}"; }

build_kvctl() {
  "${publish[@]}" Clients/Ctl.CSharp "${program[@]}"
  cp $out/kvnode/{kvctl,etcdctl}.exe
}

build_module() { "${publish[@]}" PSModule/PSModule.csproj -o $out/Kv; }

[ $# -gt 0 ] || set -- tools kvnode kvctl module
for part in "$@"; do "build_$part"; done
