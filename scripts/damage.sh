#!/usr/bin/env bash
# Damages every type of file that a node stores or reads in every way: truncation at each byte, flipped bits, sectors that are
# lost, swapped or outdated, and files that are missing or swapped. Prints the results, and fails if damaged data was read
# without an error.
# usage: damage.sh [--share N (test one in N flips, cuts and swaps)] [--rounds N (batches in the log)] [--only TEXT (in the file's name)]
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
exec dotnet run --project "$root/tests/Unit/Damage" -c Release -- "$@"
