#!/usr/bin/env bash
# Builds all deliverables: kvnode and kvctl in artifacts/kvnode, and artifacts/Kv/Kv.psd1. Prints and writes nothing if they are
# current. To force a build, delete artifacts/build.
set -euo pipefail
cd "$(dirname "$0")/.."
# Has the checksums of the last build's sources, the names of its outputs, and a marker that it is complete.
state=artifacts/build

checksums() {
  find $(grep -v '^#' scripts/dev/build-inputs.txt) \( -name bin -o -name obj -o -name '*.kv' \) -prune -o -type f -exec cksum {} + |
    LC_ALL=C sort
}

is_current() {
  [ -e $state/complete ] && [ "$(checksums)" = "$(cat $state/sources)" ] || return 1
  while read -r file; do [ -e "artifacts/$file" ] || return 1; done <$state/outputs
}

# MSBuild compares times, so it would miss a file that was replaced by an older one, or edited during the last build.
touch_backdated_sources() {
  [ -e $state/sources ] || return 0
  LC_ALL=C comm -13 $state/sources - <<<"$sources" | while read -r _ _ file; do
    [ "$file" -nt $state/sources ] || touch "$file"
  done
}

publish() {
  # Without this, the SDK needs the ICU libraries.
  export DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1
  rm -rf $state/new
  dotnet publish Node.CSharp/Node.CSharp.csproj -c Release -o $state/new/kvnode -v quiet --nologo
  scripts/dev/publish-kvctl.sh $state/new/kvnode
  dotnet publish PSModule/PSModule.csproj -c Release -o $state/new/Kv -v quiet --nologo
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

echo "building kvnode, kvctl and the PowerShell module; the first build takes a few minutes"
rm -f $state/complete
sources=$(checksums)
touch_backdated_sources
# Compiler servers outlive the build, and must not inherit the lock.
(exec 9>&-; publish)
replace_outputs
echo "$sources" >$state/sources
touch $state/complete
echo "built artifacts/kvnode/kvnode, artifacts/kvnode/kvctl and artifacts/Kv/Kv.psd1"
