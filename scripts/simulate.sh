#!/usr/bin/env bash
# Simulates whole clusters of the real node code in one thread; each seed injects different faults (tests/Simulation/Node.Simulation).
#   scripts/simulate.sh --seeds 20000 [--from S] [--threads T]   checks, seeds and simulated hours per minute
#   scripts/simulate.sh --from S --seeds 1                       one seed, with the end of its trace if it fails
#   scripts/simulate.sh --from S --seeds 1 --record DIR          the same, recorded for `kvnode replay DIR`
#   scripts/simulate.sh --etcd [--seeds N] [--from S]            clusters of etcd members that kvnode replaces
#   scripts/simulate.sh --backup [--seeds N] [--from S]          months of a backup with outages, clock jumps, new keys and lost objects
#   scripts/simulate.sh --join [--seeds N] [--from S]            machines that join, with wipes and a crash at each step
#   scripts/simulate.sh --space [--seeds N] [--from S]           members with unequal disks, which fill up and have to recover
#   scripts/simulate.sh --secrets [--seeds N] [--from S]         secrets and new data keys, with all faults and with joins
#   scripts/simulate.sh --mutants [--seeds N]                    planted bugs, and the number of seeds to find each
#   scripts/simulate.sh --mutant NAME [--from S]                 with one planted bug of tests/Simulation/Mutants/Bugs
#   scripts/simulate.sh --core [--seeds N] [--from S]            only Raft cores (tests/Simulation/Core.Simulation)
#   scripts/simulate.sh --client [--seeds N] [--from S]          clients and a model of a cluster (tests/Simulation/Client.Simulation)
#   scripts/simulate.sh --client --tasks [--seeds N] [--from S]  clients that share a scheduled task
#   scripts/simulate.sh --exhaustive [--long] [--scenario NAME]  every schedule of small clusters (tests/Simulation/Core.Exhaustive)
#   scripts/simulate.sh --mutations [--file NAME]                changes rules of the core, and reports which suite notices each
#   scripts/simulate.sh --mutations --clients [--file NAME]      the same for the decisions of the clients
set -euo pipefail
cd "$(dirname "$0")/.."
project=tests/Simulation/Node.Simulation
case ${1:-} in
  --core) project=tests/Simulation/Core.Simulation; shift ;;
  --client) project=tests/Simulation/Client.Simulation; shift ;;
  --exhaustive) project=tests/Simulation/Core.Exhaustive; shift ;;
  --mutations)
    project=tests/Simulation/Mutations
    if [ "${2:-}" = --clients ]; then
      for built in tests/Simulation/Client.Simulation tests/Unit/Access.Tests $project; do
        log=$(dotnet build $built -c Release -v quiet --nologo) || { echo "$log" >&2; exit 1; }
      done
      exec dotnet $project/bin/Release/net11.0/Mutations.dll "${@:2}"
    fi
    echo "building the core without optimizations, and its tests" >&2
    # Without the commit in the version, results stay valid until the code changes.
    log=$(dotnet build $project -c Release -v quiet --nologo --artifacts-path artifacts/mutations -p:EnableSourceControlManagerQueries=false \
      -p:DirectoryBuildTargetsPath="$PWD/$project/Build.targets") || { echo "$log" >&2; exit 1; }
    exec dotnet artifacts/mutations/bin/Mutations/release/Mutations.dll "${@:2}"
    ;;
esac
root=.
arguments=(simulate)
while [ $# -gt 0 ]; do
  if [ "$1" = --mutant ] && [ -f "tests/Simulation/Mutants/Bugs/${2:-}.patch" ]; then
    export KV_MUTANT=$2
    root=artifacts/mutants
    shift
  else
    if [ "$1" = --mutants ]; then root=artifacts/mutants; fi
    arguments+=("$1")
  fi
  shift
done
build=(dotnet build "$project" -c Release -v quiet --nologo)
[ $root = . ] || build=(tests/Simulation/Mutants/build.sh "$project")
log=$("${build[@]}") || { echo "$log" >&2; exit 1; }
exec dotnet "$root/$project/bin/Release/net11.0/$(basename "$project").dll" "${arguments[@]}"
