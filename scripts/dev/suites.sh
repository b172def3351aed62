# Functions for scripts/test.sh that run steps and suites, and report their results in the directory $logs.

lanes=()

stop_lanes() {
  local lane
  for lane in ${lanes[@]+"${lanes[@]}"}; do kill -- "-$lane" 2>/dev/null; done
  lanes=()
}

# Runs jobs in lanes, each of which takes the next job when it is free. A lane is a process group, so that it leaves no processes.
phase() { # title, number of lanes, jobs (one command per line)
  [ -n "$3" ] || return 0
  local begun=$SECONDS lane
  echo "== $1"
  set -m
  for ((lane = 0; lane < $2; lane++)); do
    (
      number=0
      while read -r job; do
        if mkdir "$scratch/$1 $((number++))" 2>/dev/null; then eval "$job" </dev/null; fi
      done <<<"$3"
      true
    ) &
    lanes+=($!)
  done
  set +m
  for lane in "${lanes[@]}"; do wait "$lane" || fail "$1 ended early" /dev/null; done
  stop_lanes
  echo "   $((SECONDS - begun)) s in total"
}

count() { # passed, failed
  echo "$1 $2" >>"$logs/counts"
}

fail() { # title, log; counts one failure, and adds it to the summary with the end of the log
  count 0 1
  { echo "FAILED: $1"; tail -n 20 "$2" | sed 's/^/    /'; } >>"$logs/failures"
}

step() { # title, command...; a failure counts as one failed test
  local title=$1 begun=$SECONDS result=done
  shift
  "$@" >"$logs/$title.log" 2>&1 || { result=FAILED; fail "$title" "$logs/$title.log"; }
  echo "   $title: $result ($((SECONDS - begun)) s)"
  [ $result != FAILED ]
}

# Runs a suite and counts its results from the report. A suite that ended early or ran no tests counts as failed.
suite() { # name, command...; REPORT stands for the report file
  local name=$1 log=$logs/$1.log report=$logs/$1.xml evidence=$logs/$1 begun=$SECONDS status run failed
  shift
  mkdir "$evidence"
  TMPDIR=$scratch TEST_NODE_LOGS=$evidence "${@//REPORT/$report}" >"$log" 2>&1
  status=$?
  run=$(attribute 'total|executed' "$report")
  failed=$(attribute 'failed|failures' "$report")
  count $((run - failed)) "$failed"
  failures "$report" >>"$logs/failures"
  if [ $status = 0 ] && [ "$failed" = 0 ] && [ "$run" != 0 ]; then
    rm -rf "$evidence"
  else
    [ "$failed" != 0 ] || fail "$name ended early" "$log"
    cat "$log"
    find "$evidence" -type f ! -name '*.log' ! -name '*.rec' -delete
    find "$evidence" -type d -empty -delete
    [ ! -d "$evidence" ] || echo "The logs and recordings of the nodes are in ${evidence#"$PWD/"}" >>"$logs/failures"
  fi
  echo "   $name: $((run - failed)) of $run tests passed ($((SECONDS - begun)) s)"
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

attribute() { # pattern for the name of a counter, report of dotnet test or Pester
  sed -nE "s/.*<(Counters|test-results) .* ($1)=\"([0-9]+)\".*/\3/p" "$2" 2>/dev/null | grep . || echo 0
}

# Runs tests of a built project. A test that hangs is reported by name, and ends only its suite.
xunit() { # title, project directory, filter, launcher...
  suite "$1" "${@:4}" dotnet test "$2/bin/Release/net10.0/${2##*/}.dll" --filter "$3" --nologo \
    --blame-hang --blame-hang-timeout 15m --blame-hang-dump-type none --results-directory "$scratch/hangs" \
    --logger 'trx;LogFileName=REPORT' --logger 'console;verbosity=minimal'
}

# Runs a command as root in its own network, mount and process namespaces, which disappear with it.
as_root() {
  local status isolated=(unshare --net --pid --fork --kill-child --mount-proc --propagation private
    sh -c 'mkdir -p /run/netns && mount -t tmpfs netns /run/netns && ip link set lo up && exec "$@"' sh "$@")
  if [ "$(id -u)" = 0 ]; then "${isolated[@]}"; return; fi
  sudo -n -E env "PATH=$PATH:/usr/sbin" "TMPDIR=$TMPDIR" HOME=/root "DOTNET_CLI_HOME=$HOME" \
    "NUGET_PACKAGES=${NUGET_PACKAGES:-$HOME/.nuget/packages}" "${isolated[@]}"
  status=$?
  sudo -n chown -R "$(id -u):$(id -g)" "$TEST_NODE_LOGS"
  return $status
}

# Prints the failures and the sum of the results, and fails if a test has failed.
summarize() { # directories...
  cat "${@/%//failures}"
  awk '{ passed += $1; failed += $2 } END { print passed + 0 " passed, " failed + 0 " failed"; exit failed > 0 || passed == 0 }' "${@/%//counts}"
}
