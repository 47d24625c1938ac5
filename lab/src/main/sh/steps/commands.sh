# The commands of table.sh that are not scripts of the lab. They run with set -e, in the root of the checkout.

# verdict COMMAND...: prints PASS or FAIL for a command that prints neither.
verdict() {
  if "$@"; then printf '\nPASS %s\n' "$*"; else printf '\nFAIL %s\n' "$*"; fi
}

build_today() {
  run_maven -q -Pexecutables -DskipTests
  verdict examples/run --build
  verdict "$scripts/run" --build
}

# maven_tests OPTION...: runs tests with all their seeds and both engines, unless the options narrow that.
maven_tests() {
  "$scripts/test-total" --clear
  run_maven -Plong -Dmaven.test.failure.ignore "$@"
  echo
  "$scripts/test-total"
}

# test_files PATTERN: prints the test classes whose paths begin with a match of this Perl expression.
test_files() {
  find {*,*/*}/src/test/java -name '*Test.java' -o -name '*Properties.java' | sort | grep -P "^($1)"
}

# all_tests PATTERN OPTION...
all_tests() {
  local files
  files=$(test_files "$1")
  maven_tests -pl "$(sed 's:/src/test/java/.*::' <<<"$files" | sort -u | paste -sd ,)" -am \
    -Dsurefire.includes="$(sed 's:.*/src/test/java/::' <<<"$files" | paste -sd ,)" "${@:2}"
}

long_tests() {
  all_tests "$1" -Dgroups=long -Dconsenso.seeds.percent=10 -Dtest.engines=first
}

# new_seeds FIRST COUNT PATTERN
new_seeds() {
  all_tests "$3" -Dconsenso.seed="$1" -Dschedule.first="$1" -Dconsenso.seeds="$2"
}

# built COMMAND...: for a command that takes the jars of the last build.
built() {
  run_maven -q -DskipTests
  "$@"
}

trial_release() {
  rm -f lab/target/release.key
  lab/check release
  echo "$code_key" >lab/target/release.key
}

# released COMMAND...: for a command that needs a trial release of today's code in lab/target/release.
released() {
  grep -qsx "$code_key" lab/target/release.key || trial_release
  "$@"
}

# costs ENGINE: the builds take turns, so that a change in the speed of the machine affects both.
costs() {
  lab/bench throughput "systems=consenso-$1,consenso-$1@$last_release" "reference=$last_release" tests=write \
    inflight=1024,1 bytes=128 warmup=60 seconds=1 turns=12 rounds=3 failovers=0
}
