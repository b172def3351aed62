#!/usr/bin/env bash
# Builds all deliverables: kvnode and kvctl in artifacts/kvnode, and artifacts/Kv/Kv.psd1. Prints and writes nothing if they are
# current. To force a build, delete artifacts/build.
# usage: build.sh [--quick]
#   --quick  do not compile kvctl to native code: the build ends sooner, but each command of kvctl takes longer
set -euo pipefail
case $* in
  '') kind=full ;;
  --quick) kind=quick ;;
  *) sed -n '4,5s/^# //p' "$0" >&2; exit 2 ;;
esac
cd "$(dirname "$0")/.."
state=artifacts/build

cache() { dotnet msbuild scripts/dev/BuildCache.proj -nologo -v:quiet -p:Kind=$kind "$@" 9<&-; }

# True if programs find their runtime without DOTNET_ROOT.
has_system_runtime() {
  local root
  for root in $(cat /etc/dotnet/install_location* 2>/dev/null) /usr/share/dotnet /usr/local/share/dotnet; do
    if compgen -G "$root/shared/Microsoft.AspNetCore.App/11.*" >/dev/null; then return 0; fi
  done
  return 1
}

step() { # title, command...
  echo "  $1: started"
  "${@:2}"
  echo "  $1: done after $SECONDS s"
}

publish() {
  [ $kind = full ] || export KV_NATIVE=0
  # If the only .NET is in a home directory, the programs must find it in shells without DOTNET_ROOT. They can store only a relative
  # path, so it leads through the root. It takes precedence wherever it exists.
  . scripts/dev/dotnet-root.sh
  rm -f $state/private-runtime
  if [[ $DOTNET_ROOT == /?* && $DOTNET_ROOT != /usr/* ]] && ! has_system_runtime; then
    touch $state/private-runtime
    export AppHostRelativeDotNet=$(printf '../%.0s' {1..32})${DOTNET_ROOT#/} AppHostDotNetSearch='AppRelative;EnvironmentVariable;Global'
  fi
  local quiet=(-c Release -v quiet --nologo)
  # The two sides of the pipe run at the same time, and Ctrl-C stops both. kvnode waits until the core is built.
  exec 3>&1
  {
    step core dotnet publish Core.FSharp/Core.FSharp.fsproj "${quiet[@]}" -o $state/core >&3 3>&-
    echo
    step 'PowerShell module' dotnet publish PSModule/PSModule.csproj "${quiet[@]}" -o $state/new/Kv >&3 3>&-
  } | {
    exec 3>&-
    step kvctl scripts/dev/publish-kvctl.sh $state/new/kvnode </dev/null
    read -r
    step kvnode dotnet publish Node.CSharp/Node.CSharp.csproj "${quiet[@]}" -o $state/new/kvnode </dev/null
  }
}

if ! command -v dotnet >/dev/null && [ -e $state/complete ]; then
  echo "build.sh: dotnet is not in the PATH; using the last build, which may be outdated" >&2
  exit
fi
command -v dotnet >/dev/null || { echo "build.sh: install the .NET SDK 11 first: https://dotnet.microsoft.com/download" >&2; exit 1; }
. scripts/dev/compilers.sh
mkdir -p $state
# One build at a time. macOS has Perl, but no flock.
exec 9<$state
if command -v flock >/dev/null; then flock 9; else perl -e 'flock STDIN, 2 or die $!' <&9; fi
if [ -e $state/private-runtime ] && has_system_runtime; then rm -f $state/complete; fi
is_current=$(cache -t:Begin -getProperty:IsCurrent)
if [[ $is_current == *true ]]; then exit; fi

echo "building Kv; the first build takes a few minutes"
# Compiler servers outlive the build, and must not inherit the lock.
(exec 9<&-; publish)
cache -t:Finish
echo "built artifacts/kvnode/kvnode, artifacts/kvnode/kvctl and artifacts/Kv/Kv.psd1"
