#!/usr/bin/env bash
# Runs the tests from a clean clone. Needs Debian or Ubuntu, the .NET SDK, and micromamba or conda. The last lines are
# the failures, and "N passed, N failed" for all suites together; logs and reports are in TestResults.
#   scripts/test.sh            all tests; installs missing packages, so it needs root or sudo
#   scripts/test.sh --quick    a minute or two, without root or network, for use during development
set -uo pipefail
cd "$(dirname "$0")/.."
case "${1:-}" in
  '' | --quick) ;;
  *) sed -n '4,5s/^# *//p' "$0" >&2; exit 2 ;;
esac
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 POWERSHELL_TELEMETRY_OPTOUT=1 POWERSHELL_UPDATECHECK=Off
# Reusing the build processes of an earlier run fails if they end together with their terminal.
export MSBUILDDISABLENODEREUSE=1
# Tune .NET for short runs of many processes:
# - no profile-guided optimization, which takes a quarter of the compilers' time
# - recompile methods after 1,000 calls (3E8) instead of 30, or 200 in kvnode, which saves CPU time in the first seconds
# - no write protection for compiled code, which takes 5% of the startup time; no spinning of idle threads, a third of an idle
#   member's CPU time
runtime=(DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=3E8 DOTNET_EnableWriteXorExecute=0
  DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0)
export "${runtime[@]}"
# Helps programs find a .NET that was not installed from a package.
export DOTNET_ROOT=${DOTNET_ROOT:-$(dirname "$(readlink -f "$(command -v dotnet)")")}

logs=$PWD/TestResults
rm -rf "$logs" && mkdir -p "$logs/hangs" && touch "$logs/failures" || exit
lanes=()
trap 'for lane in "${lanes[@]}"; do kill -- "-$lane" 2>/dev/null; done' EXIT

# Runs functions in parallel, each in its own process group, so that all their processes can be stopped.
side_by_side() {
  local lane
  set -m
  for lane in "$@"; do ("$lane"; true) & lanes+=($!); done
  set +m
  for lane in "${lanes[@]}"; do wait "$lane" || fail "a group of suites ended early" /dev/null; done
  lanes=()
}

count() { # passed, failed
  echo "$1 $2" >>"$logs/counts"
}

fail() { # title, log; counts one failure, and adds it to the summary with the end of the log
  count 0 1
  { echo "FAILED: $1"; tail -n 5 "$2" | sed 's/^/    /'; } >>"$logs/failures"
}

show() { # title, start time, log; printed as one block, since others may run in parallel
  { flock 9; echo "== $1 ($((SECONDS - $2)) s)"; cat "$3"; } 9>"$logs/lock"
}

step() { # title, command...; a failure counts as one failed test
  local title=$1 log=$logs/$1.log begun=$SECONDS status=0
  shift
  "$@" >"$log" 2>&1 || { status=$?; fail "$title" "$log"; }
  show "$title" $begun "$log"
  return $status
}

# Runs a suite and counts its results from the report. A suite that ended early or ran no tests counts as failed.
suite() { # name, command...; REPORT stands for the report file
  local name=$1 log=$logs/$1.log report=$logs/$1.xml begun=$SECONDS status run failed
  shift
  "${@//REPORT/$report}" >"$log" 2>&1
  status=$?
  run=$(number 'total|executed')
  failed=$(number 'failed|failures')
  count $((run - failed)) "$failed"
  failures "$report" >>"$logs/failures"
  if [ "$failed" = 0 ] && { [ $status != 0 ] || [ "$run" = 0 ]; }; then fail "$name ended early" "$log"; fi
  show "tests: $name" $begun "$log"
}

# Prints the failed tests in a report of dotnet test or Pester, with the first lines of their messages.
failures() { # report
  awk '
    /<(UnitTestResult|test-case) .*(outcome="Failed"|result="(Failure|Error)")/ {
      match($0, / (testName|name)="[^"]*"/)
      split(substr($0, RSTART, RLENGTH), name, "\"")
      print "FAILED: " name[2]
      isFailed = 1
    }
    isFailed && sub(/.*<[Mm]essage>/, "") { isFailed = 0; left = 5 }
    left > 0 { left = sub(/<\/[Mm]essage>.*/, "") ? 0 : left - 1; print "    " $0 }
  ' "$1" 2>/dev/null | sed 's/&lt;/</g; s/&gt;/>/g; s/&quot;/"/g; s/&#xD;//g; s/&amp;/\&/g'
}

number() { # pattern for an attribute name; returns the last match in a report of dotnet test or Pester
  sed -nE "s/.*<(Counters|test-results) .* ($1)=\"([0-9]+)\".*/\3/p" "$report" 2>/dev/null | grep . || echo 0
}

# Reports the name of a hanging test and ends only its suite.
dotnet_test=(--nologo --blame-hang --blame-hang-timeout 5m --blame-hang-dump-type none --results-directory "$logs/hangs"
  --logger 'trx;LogFileName=REPORT' --logger 'console;verbosity=minimal')

project() { # name in tests/, arguments of dotnet test...
  suite "$1" dotnet test "tests/$1/bin/Release/net10.0/$1.dll" "${dotnet_test[@]}" "${@:2}"
}

# Tests that create networks, disks and users run as root in their own network, mount and process namespaces.
project_as_root() { # name in tests/, title, arguments of dotnet test...
  local as_root=()
  [ "$(id -u)" = 0 ] || as_root=(sudo env "PATH=$PATH" "DOTNET_ROOT=$DOTNET_ROOT" "${runtime[@]}"
    "DOTNET_CLI_HOME=$HOME" "NUGET_PACKAGES=${NUGET_PACKAGES:-$HOME/.nuget/packages}")
  suite "$2" "${as_root[@]}" unshare --net --pid --fork --kill-child --mount-proc --propagation private sh -c '
    mkdir -p /run/netns && mount -t tmpfs netns /run/netns && ip link set lo up && exec "$@"' sh \
    dotnet test "tests/$1/bin/Release/net10.0/$1.dll" "${dotnet_test[@]}" "${@:3}"
}

quick() {
  step build dotnet build tests/Quick.slnf -c Release -v quiet --nologo || return
  side_by_side quick_node quick_others
}

quick_node() {
  project Node.CSharp.Tests
}

quick_others() {
  KV_SIM_SEEDS=100 project Core.Simulation --filter 'DisplayName~seeds'
  project Core.FSharp.Tests
  project PSModule.Tests --filter 'FullyQualifiedName~.Surface.|FullyQualifiedName~.Values.|FullyQualifiedName~.Help.|FullyQualifiedName~DocsTests'
}

everything() {
  step "test tools" scripts/install-test-tools.sh || return
  step tools dotnet tool restore || return
  side_by_side sources builds
  if [ -e "$logs/built" ]; then side_by_side clusters module others 8<<<"$other_suites"; fi
}

sources() {
  step "reference etcd" scripts/fetch-etcd.sh
  step "oldest etcd" scripts/fetch-etcd.sh artifacts/etcd34 bookworm
  step Chromium scripts/fetch-chromium.sh
  step SeaweedFS scripts/fetch-seaweedfs.sh
  for client in NpmEtcd3 NodeEtcd; do
    step "npm packages of $client" npm ci --prefix tests/Compat/$client --ignore-scripts --no-audit --no-fund --loglevel error
  done
  step "format F#" dotnet fantomas --check Core.FSharp tests/Core.FSharp.Tests tests/Core.Simulation tests/Benchmarks/Core.Benchmarks
  step "format C#" dotnet format whitespace . --folder --exclude artifacts '**/obj/**' --verify-no-changes
}

builds() {
  step build dotnet build Mixed.sln -c Release -v quiet --nologo && touch "$logs/built"
}

# Runs a suite that starts many nodes. Most of them run for only a few seconds, so start counting calls for recompilation after
# two seconds (7D0), and skip the warm-up.
with_nodes() (
  runtime+=(DOTNET_TC_CallCountingDelayMs=7D0 KVNODE_WARM_UP=0)
  export "${runtime[@]}"
  "$@"
)

# The longest suite,
clusters() {
  step programs scripts/build.sh
  touch "$logs/published"
  with_nodes project_as_root Compat Compat --filter 'FullyQualifiedName!~PackageTests'
  others
}

# in parallel with the module,
module() {
  until [ -e "$logs/published" ]; do sleep 1; done
  for name in PSModule.Tests Browser Ctl.CSharp.Tests Differential; do with_nodes project $name; done
  with_nodes suite "specs of the module" dotnet pwsh -NoProfile -File scripts/dev/test-module.ps1 -ResultPath REPORT
  others
}

# and everything else. Each group that is done takes the next suite from this list, so that all end together.
others() {
  local next
  while { flock 9; read -r next <&8; } 9>"$logs/lock"; do $next; done
}

other_suites='project Simulation
project Node.CSharp.Tests
packages
project Damage
core_simulation
project_as_root Torture Torture
project Fuzz
project Core.FSharp.Tests
project Checking.Tests'

core_simulation() {
  KV_SIM_SEEDS=500 project Core.Simulation
}

# The native build can differ where code uses reflection or libraries.
native() (
  runtime+=("KVNODE=$PWD/artifacts/kvnode-native/kvnode")
  export "${runtime[@]}"
  local filter
  filter=$(printf '|FullyQualifiedName~.%sTests.' AuthReference Backup ConfigFile Discovery JsonReference Metrics Observing Replay Snapshot Tls)
  project_as_root Compat "native kvnode" --filter "${filter#|}"
)

packages() {
  until [ -e "$logs/published" ]; do sleep 1; done
  # Both builds use the same intermediate files, so they cannot run in parallel.
  step "native programs" scripts/build-native.sh && native
  step packages tests/Compat/make-packages.sh && project_as_root Compat PackageTests --filter 'FullyQualifiedName~PackageTests'
}

echo "Building. The first build takes several minutes; each step is printed when it ends."
if [ "${1:-}" = --quick ]; then quick; else everything; fi
cat "$logs/failures"
awk '{ passed += $1; failed += $2 } END { print passed + 0 " passed, " failed + 0 " failed"; exit failed > 0 }' "$logs/counts"
