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
# Has the checksums of the last build's sources, the names of its outputs, and its kind once it is complete.
state=artifacts/build

checksums() {
  find $(grep -v '^#' scripts/dev/build-inputs.txt) \( -name bin -o -name obj -o -name '*.kv' \) -prune -o -type f -exec cksum {} + |
    LC_ALL=C sort
}

# True if programs find their runtime without DOTNET_ROOT.
has_system_runtime() {
  local root
  for root in $(cat /etc/dotnet/install_location* 2>/dev/null) /usr/share/dotnet /usr/local/share/dotnet; do
    if compgen -G "$root/shared/Microsoft.AspNetCore.App/10.*" >/dev/null; then return 0; fi
  done
  return 1
}

is_current() {
  if [ -e $state/private-runtime ] && has_system_runtime; then return 1; fi
  grep -qsx -e full -e $kind $state/complete && [ "$(checksums)" = "$(cat $state/sources)" ] || return 1
  while read -r file; do [ -e "artifacts/$file" ] || return 1; done <$state/outputs
}

# MSBuild compares times, so it would miss a file that was replaced by an older one, or edited during the last build.
touch_backdated_sources() {
  [ -e $state/sources ] || return 0
  LC_ALL=C comm -13 $state/sources - <<<"$sources" | while read -r _ _ file; do
    [ "$file" -nt $state/sources ] || touch "$file"
  done
}

step() { # title, command...
  echo "  $1: started"
  "${@:2}"
  echo "  $1: done after $SECONDS s"
}

publish() {
  . scripts/dev/compilers.sh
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
  rm -rf $state/new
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

# Works file by file, because nodes may be running from these folders, and may have their data there.
replace_outputs() {
  if [ -e $state/outputs ]; then
    while read -r file; do [ -e "$state/new/$file" ] || rm -f "artifacts/$file"; done <$state/outputs
  fi
  (cd $state/new && find . ! -type d) >$state/outputs
  while read -r file; do
    mkdir -p "artifacts/${file%/*}"
    mv -f "$state/new/$file" "artifacts/$file"
  done <$state/outputs
}

if is_current; then exit; fi
mkdir -p $state
# One build at a time. macOS has Perl, but no flock.
exec 9>>$state/lock
if command -v flock >/dev/null; then flock 9; else perl -e 'flock STDOUT, 2 or die $!' >&9; fi
if is_current; then exit; fi

command -v dotnet >/dev/null || { echo "build.sh: install the .NET SDK 10 first: https://dotnet.microsoft.com/download" >&2; exit 1; }
echo "building Kv; the first build takes a few minutes"
rm -f $state/complete
sources=$(checksums)
touch_backdated_sources
# Compiler servers outlive the build, and must not inherit the lock.
(exec 9>&-; publish)
replace_outputs
echo "$sources" >$state/sources
echo $kind >$state/complete
echo "built artifacts/kvnode/kvnode, artifacts/kvnode/kvctl and artifacts/Kv/Kv.psd1"
