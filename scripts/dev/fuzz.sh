#!/usr/bin/env bash
# Fuzzes the parsers for all external input, each in its own process, and prints the results. Failing inputs are minimized,
# printed with their seed, and saved as cases that the tests replay.
# usage: fuzz.sh [--minutes N (CPU time for each target; may be a fraction)] [--target NAME]... [--seed S] [--jobs N] [--cases DIR] [--list]
#        fuzz.sh --try TARGET FILE
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
dotnet build "$root/tests/Unit/Fuzz" -c Release -v quiet --nologo >&2
case "${1:-}" in
  --list | --try) exec "$root/tests/Unit/Fuzz/bin/Release/net11.0/Fuzz" "$@" ;;
esac
exec "$root/tests/Unit/Fuzz/bin/Release/net11.0/Fuzz" --cases "$root/tests/Unit/Fuzz/cases" "$@"
