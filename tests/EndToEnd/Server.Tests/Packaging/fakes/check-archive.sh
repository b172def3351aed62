#!/bin/sh
# A stand-in for scripts/dev/check-archive.sh, for archives that contain no programs. FAKE_FAILURE=archive makes it fail.
[ "${FAKE_FAILURE:-}" != archive ] || exit 7
[ $# = 1 ] && [ -f "$1" ] && echo "checked ${1##*/}"
