#!/usr/bin/env bash
# Builds and tests Kv. The last lines are the failures and "N passed, N failed"; logs and reports are in TestResults.
# usage: test.sh [TIER...]
#   (none)      the standard tier, which needs only the .NET SDK
#   --quick     a part of it, for use during development
#   --faults    tests that mostly wait for failures, restarts and expiries; needs only the .NET SDK
#   --interop   tests with etcd, other clients, Chromium and S3; installs them
#   --system    tests that need root: networks, disks and services
#   --remoting  clusters that the module installs over SSH
#   --chart     the Helm chart
#   --packages  the release for this machine
#   --native    tests of the native build
#   --windows   tests of the Windows build under Wine; installs it
#   --mutants   planted bugs, which the simulators must find
#   --all       all tiers
# With STRICT_BUILD=1, formatters and analyzers also run, and warnings are errors.
set -uo pipefail
tiers=
for argument in "$@"; do
  case $argument in
    --quick | --faults | --interop | --system | --remoting | --chart | --packages | --native | --windows | --mutants | --all)
      tiers+=${tiers:+-}${argument#--} ;;
    *) sed -n '3,16s/^# //p' "$0" >&2; exit 2 ;;
  esac
done
tiers=${tiers:-standard}
cd "$(dirname "$0")/.." || exit
. scripts/dev/suites.sh
command -v dotnet >/dev/null || { echo "test.sh: install the .NET SDK 10 first" >&2; exit 1; }

export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 POWERSHELL_TELEMETRY_OPTOUT=1 POWERSHELL_UPDATECHECK=Off
# Reusing the build processes of an earlier run fails if they end together with their terminal.
export MSBUILDDISABLENODEREUSE=1
# Tune .NET for short runs of many processes:
# - no profile-guided optimization, which takes a quarter of the compilers' time
# - recompile methods after 1,000 calls (3E8) instead of 30, or 200 in kvnode, which saves CPU time in the first seconds
# - no write protection for compiled code, which takes 5% of the startup time; no spinning of idle threads, a third of an idle
#   member's CPU time
export DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=3E8 DOTNET_EnableWriteXorExecute=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
. scripts/dev/dotnet-root.sh
# Without the ICU libraries, the SDK and PowerShell start only in this mode.
if [[ $(ulimit -c 0; dotnet --version 2>&1) == *ICU* ]]; then export DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1; fi

# A test belongs to the tier in its trait. A trait of a method can raise the tier of its class. Tests that must run alone are at
# least in the tier faults.
standard='Tier!=faults&Tier!=interop&Tier!=system&Tier!=chart&Tier!=packages'
faults='(Tier=faults|Runs=alone)&Tier!=interop&Tier!=system&Tier!=packages'
interop='Tier=interop&Tier!=system' system='Tier=system' chart='Tier=chart' packages='Tier=packages'

# The phases run one after another, so that work that only computes does not delay live clusters. List long jobs first.
builds= packaging= computing= module= clusters= wine= alone= needs=

add() { # phase, job
  printf -v "$1" '%s%s\n' "${!1}" "$2"
}

tier_standard() {
  add computing 'project Node.Simulation'
  add computing 'project Core.FSharp.Tests'
  add computing 'project Core.Exhaustive'
  add computing 'project Fuzz'
  add computing 'KV_SIM_SEEDS=500 project Core.Simulation'
  add computing 'project Damage'
  add computing 'project Checking.Tests'
  if [ "${STRICT_BUILD:-}" = 1 ]; then
    add builds 'step "format F#" dotnet fantomas --check Core.FSharp tests'
    add builds 'step "format C#" dotnet format whitespace . --folder --exclude artifacts "**/obj/**" --verify-no-changes'
  fi
  add module 'live standard PSModule.Tests; with_nodes suite Pester dotnet pwsh -NoProfile -File scripts/dev/test-module.ps1 -ResultPath REPORT'
  add clusters 'live standard Compat; project Node.CSharp.Tests; live standard Ctl.CSharp.Tests; live standard Client.Tests'
}

tier_faults() {
  add module 'live faults PSModule.Tests'
  add clusters 'live faults Compat'
  add alone 'one_by_one faults'
  add alone 'client_faults faults'
}

tier_quick() {
  add clusters 'project Node.CSharp.Tests'
  add computing 'project Core.FSharp.Tests'
  add computing 'KV_SIM_SEEDS=100 xunit Core.Simulation tests/Simulation/Core.Simulation DisplayName~seeds'
  add computing 'xunit PSModule.Tests tests/EndToEnd/PSModule.Tests "$(named .Surface. .Values. .Help. DocsTests)"'
}

tier_interop() {
  needs+=' conda etcd compiler clients'
  add computing 'step workflows artifacts/conda/bin/actionlint .github/workflows/*.yml'
  add clusters 'live interop Compat'
  add clusters 'live interop Ctl.CSharp.Tests; live interop Client.Tests'
  add clusters 'with_nodes project Browser'
  add clusters 'with_nodes project Differential'
  add alone 'live interop PSModule.Tests'
  add alone 'one_by_one interop'
  add alone 'client_faults interop'
}

tier_system() {
  needs+=' etcd compiler system'
  add clusters 'live system Compat as_root'
  add alone 'xunit Torture tests/EndToEnd/Torture "$standard" as_root'
}

tier_remoting() {
  needs+=' etcd compiler system machines'
  add alone 'with_nodes suite Remoting as_root tests/EndToEnd/Remoting/run.sh dotnet pwsh -NoProfile -File scripts/dev/test-module.ps1 -NoCluster -ResultPath REPORT tests/EndToEnd/Remoting'
}

tier_chart() {
  needs+=' compiler system kubernetes'
  add alone 'live chart Torture as_root'
}

tier_packages() {
  needs+=' etcd system release'
  add packaging 'step release tests/EndToEnd/Compat/Packaging/make-packages.sh'
  add clusters 'live packages Compat as_root'
  add alone 'client_faults packages'
}

# The native build can differ where code uses reflection or libraries.
tier_native() {
  needs+=' conda etcd compiler clients system'
  add packaging 'step "native programs" scripts/build-native.sh'
  add clusters 'KVNODE=$PWD/artifacts/kvnode-native/kvnode xunit Compat-native tests/EndToEnd/Compat "$native" as_root'
  native=$(named .{AuthReference,Backup,ClusterKey,ConfigFile,Discovery,JsonReference,Metrics,Observing,Replay,Snapshot,Tls}Tests.)
}

tier_windows() {
  needs+=' wine'
  add packaging 'step "Windows programs" tests/EndToEnd/Windows/Wine/build.sh && touch "$scratch/windows"'
  add wine 'under_wine Pester'
  add wine 'under_wine Windows'
}

tier_mutants() {
  add computing 'step "planted bugs" tests/Simulation/Mutants/build.sh && { mutants Node.Simulation; mutants Core.Simulation; mutants Core.Exhaustive; }'
}

named() { # parts of test names; prints a filter
  printf '|FullyQualifiedName~%s' "$@" | cut -c 2-
}

project() { # project
  xunit "$1" tests/*/"$1" "$standard"
}

# Most nodes run for only a few seconds, so start counting calls for recompilation after two seconds (7D0), and skip the warm-up.
with_nodes() {
  DOTNET_TC_CallCountingDelayMs=7D0 KVNODE_WARM_UP=0 "$@"
}

live() { # tier, project, launcher
  with_nodes xunit "$2-$1" tests/*/"$2" "${!1}&Runs!=alone" "${@:3}"
}

one_by_one() { # tier
  with_nodes xunit "Compat-$1-alone" tests/EndToEnd/Compat "${!1}&Runs=alone" serially
}

# These mostly wait for leases, so their classes run side by side.
client_faults() { # tier
  with_nodes xunit "Client.Tests-$1-alone" tests/EndToEnd/Client.Tests "${!1}&Runs=alone"
}

serially() {
  "$@" -- xUnit.ParallelizeTestCollections=false
}

under_wine() { # folder in tests
  [ ! -e "$scratch/windows" ] || with_nodes suite "$1-wine" as_root tests/EndToEnd/Windows/Wine/run.sh REPORT "tests/EndToEnd/$1"
}

mutants() { # project
  xunit "$1-mutants" "artifacts/mutants/tests/Simulation/$1" Tier=mutants
}

build() {
  local solution=Mixed.sln
  [ "$tiers" != quick ] || solution=tests/Quick.slnf
  step build dotnet build $solution -c Release -v quiet --nologo && touch "$scratch/built"
}

run() {
  # These run in the foreground, where sudo can ask for a password.
  if [[ $needs =~ system|wine && $(id -u) != 0 ]]; then
    step "root access with sudo" sudo true || return
    remove=(sudo -n rm -rf)
    (while sleep 60 && kill -0 $$; do sudo -n -v; done) &>/dev/null &
  fi
  [ -z "$needs" ] || step "other programs" scripts/dev/install.sh $needs || return
  [ "$tiers" = quick ] || step ".NET tools" dotnet tool restore --ignore-failed-sources || return
  # The tests under Wine need no build for Linux.
  if [ "$tiers" != windows ]; then
    phase "Building" 2 "build"$'\n'"$builds"
    [ -e "$scratch/built" ] || return
    packaging="step programs scripts/build.sh;$packaging"
  fi
  # All builds of the programs share intermediate files, so they are one job.
  [ "$tiers" = quick ] || computing="${packaging//$'\n'/;}"$'\n'$computing
  # So are the module's suites, which share a range of ports.
  [ -z "$module" ] || clusters="${module//$'\n'/;}"$'\n'$clusters
  phase "Programs, unit tests and simulations" 2 "$computing"
  phase "Tests with nodes" 3 "$clusters"
  phase "Tests under Wine" 2 "$wine"
  phase "Tests that depend on timing" 1 "$alone"
}

logs=$PWD/TestResults/$tiers
rm -rf "$logs" && mkdir -p "$logs" && touch "$logs/failures" "$logs/counts" || exit
# Some tests run nodes as other users.
scratch=$(mktemp -d "${TMPDIR:-/tmp}/kv.XXXX") && chmod 1777 "$scratch" || exit
remove=(rm -rf)
trap 'stop_lanes; "${remove[@]}" "$scratch"' EXIT

for tier in system packages mutants standard faults interop chart remoting native windows; do
  case -$tiers- in *-all-* | *-$tier-*) "tier_$tier" ;; esac
done
case $tiers in *all*) ;; *quick*) tier_quick ;; esac
echo "The first build takes several minutes. Each step is printed when it ends."
run
summarize "$logs"
