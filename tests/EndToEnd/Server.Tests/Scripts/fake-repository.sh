#!/usr/bin/env bash
# Runs shell commands in a temporary repository that has the real scripts, a stand-in for dotnet, and one complete build.
# usage: fake-repository.sh sh|macos|windows COMMANDS
set -euo pipefail
root=$(cd "$(dirname "$0")/../../../.." && pwd)
unset STRICT_BUILD
export REAL_DOTNET=$(command -v dotnet)
kind=$1 work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/a clone" "$work/path"
cd "$work/a clone"
cp -R "$root"/{scripts,deploy,.config,global.json,THIRD-PARTY-NOTICES.txt} .
mkdir -p Clients/Ctl.CSharp Core.FSharp Node.CSharp PSModule
printf '#!/bin/sh\necho first\n' >Node.CSharp/kvnode
chmod +x Node.CSharp/kvnode
touch Clients/Ctl.CSharp/kvctl PSModule/{Kv.psd1,extra}

# Publishing copies the project's files. Every command fails if an argument contains $FAIL.
cat >"$work/path/dotnet" <<'END'
#!/usr/bin/env bash
[[ -z $FAIL || $* != *$FAIL* ]] || exit 1
[ "$1" != msbuild ] || exec "$REAL_DOTNET" "$@"
[ "$1" = publish ] || exit 0
project=${2%/*}
until [ "$1" = -o ]; do shift; done
mkdir -p "$2" && cp -R "$project/." "$2"
END
chmod +x "$work/path/dotnet"
ln -s dotnet "$work/path/clang"

if [ "$kind" = windows ]; then
  touch Clients/Ctl.CSharp/kvctl.exe
  dotnet tool restore >/dev/null
  export FAKE_PATH=$work/path:$PATH
  build() { OS=Windows_NT dotnet pwsh -NoProfile -Command '$env:PATH = $env:FAKE_PATH; ./scripts/build.ps1'; }
else
  PATH=$work/path:$PATH
  build() { scripts/build.sh; }
fi

if [ "$kind" = macos ]; then
  # Hides flock.
  command() { [ "$*" != '-v flock' ] && builtin command "$@"; }
  flock() { return 127; }
  export -f command flock
  export BASH_COMPAT=3.2
fi

trap 'echo "failed: $BASH_COMMAND" >&2' ERR
build
eval "$2"
