# Runs steps of table.sh and stores their results. lab/release-check and lab/soak set $kind, source this file, and decide
# the order and the seed. Needs Bash 4.4, git and flock.
source "$(dirname "${BASH_SOURCE[0]}")/../common.sh"
state=$cache/$kind
# One line for each run of a step: name, key, verdict, seed, passed tests, skipped tests, seconds.
results=$state/results
names=() chosen=() group='' watchdog=''
declare -A budgets needs commands

refuse() {
  echo "${0##*/}: $1" >&2
  exit 2
}

# Adds a row of the table.
step() {
  [[ $1 == "$kind" ]] || return 0
  names+=("$2")
  budgets[$2]=$3
  needs[$2]=${4//,/ }
  printf -v "commands[$2]" '%q ' "${@:5}"
}

# hash_of PATHSPEC...: hashes these files as they are now. Of the untracked ones, it takes those that a build would use.
hash_of() (
  index=$(mktemp)
  trap 'rm -f "$index"' EXIT
  cp -p "$(git rev-parse --git-path index)" "$index" && export GIT_INDEX_FILE=$index && git add -u && git add '*/src/*' &&
    git ls-files -s -- "$@" | git hash-object --stdin | cut -c 1-12
)

current_keys() {
  local code guides
  code=$(hash_of . ':!*.md') && guides=$(hash_of docs ':!docs/internals') && echo "$code+$guides"
}

# Only the packaging follows the guides.
key_of() {
  if [[ $1 == packaging-* ]]; then echo "$keys"; else echo "$code_key"; fi
}

seed_of() {
  echo $((16#$(git hash-object --stdin <<<"$1" | cut -c 1-7)))
}

# choose [STEP]...
choose() {
  local name word
  for word; do
    [[ $(printf ' %s-' "${names[@]}") == *" $word-"* ]] || refuse "'$word' is not a step; --list prints them"
  done
  for name in "${names[@]}"; do
    for word in "${@:-$name}"; do
      [[ $name- != "$word"-* ]] || { chosen+=("$name") && break; }
    done
  done
}

# begin ARGUMENT...: reads the options and the table. Exits if the options ask only for information.
begin() {
  local argument name action=run words=()
  minutes='' given_seed='' installs=false is_named=false
  for argument; do
    answer_help "$argument"
    [[ $argument != --*=* || ${argument#*=} =~ ^(0|[1-9][0-9]{0,14})$ ]] || refuse "'$argument' needs a whole number"
    case $kind:$argument in
      *:--minutes=*) minutes=${argument#*=} ;;
      soak:--seed=*) given_seed=${argument#*=} ;;
      *:--install) installs=true ;;
      *:--status | *:--list) action=$argument ;;
      *:-*) refuse "'$argument' is not an option; see --help" ;;
      *) words+=("$argument") is_named=true ;;
    esac
  done
  cd "$root"
  source "$scripts/steps/table.sh"
  choose "${words[@]}"
  if [[ $action == --list ]]; then
    for name in "${chosen[@]}"; do
      printf '%-36s %4d s  %s\n' "$name" "${budgets[$name]}" "${commands[$name]}"
    done
    exit
  fi
  keys=$(current_keys) || refuse "needs a git checkout"
  code_key=${keys%+*}
  mkdir -p "$state"
  touch "$results"
  if [[ $action == --status ]]; then
    print_status "${chosen[@]}"
    exit
  fi
  exec 7>"$cache/lock"
  flock -n 7 || refuse "another release check or soak runs in this checkout"
  trap 'trap "" INT TERM HUP; end_step' EXIT
  trap 'exit 130' INT TERM HUP
}

has_time() {
  [[ -z $minutes ]] || ((SECONDS < minutes * 60))
}

# result_of STEP: prints the verdict, the seed, the counts and the seconds of its last run, if possible with today's key.
result_of() {
  awk -v name="$1" -v key="$(key_of "$1")" '
    $1 != name { next }
    $3 == "failed" || $3 == "timeout" { failed[$2, $4] = 1 }
    $3 == "passed" && failed[$2, $4] { $3 = "flaky" }
    { last = $3 " " $4 " " $5 " " $6 " " $7 }
    $2 "" == key { current = last }
    END { print current ? current : last ? "stale:" last : "missing - - - 0" }' "$results"
}

has_passed() {
  [[ $(result_of "$1") =~ ^(passed|flaky) ]]
}

# print_status STEP...: fails unless all have passed.
print_status() {
  local name
  for name; do
    echo "$name $(result_of "$name") ${budgets[$name]}"
  done | awk -v logs="${state#"$root"/}" -v row='%-36s %-13s %10s %7s %7s %7s %6s\n' '
    BEGIN { printf "\n" row, "step", "verdict", "seed", "passed", "skipped", "seconds", "budget" }
    { printf row, $1, $2, $3, $4, $5, $6, $7; count[$2]++; seconds += $6 }
    END {
      passed = count["passed"] + count["flaky"]
      printf "%d of %d steps passed, %d flaky, in %.0f minutes; the logs are in %s\n", passed, NR, count["flaky"], seconds / 60, logs
      exit passed < NR
    }'
}

# missing_for STEP...: prints the programs that these steps lack.
missing_for() {
  local name
  for name; do
    printf '%s\n' ${needs[$name]#-}
  done | sort -u | xargs "$scripts/install-programs" --missing | xargs
}

check_programs() {
  local missing
  missing=$(missing_for "$@")
  [[ -n $missing ]] || return 0
  if $installs && "$scripts/install-programs" $missing 7>&-; then return; fi
  echo "missing: $(missing_for "$@"). The steps that need them will be skipped; see --install in --help."
}

# Ends the processes of the running step, which get 20 s to clean up, and its watchdog.
end_step() {
  local deadline=$((SECONDS + 20))
  [[ -z $watchdog ]] || kill -KILL -- "-$watchdog" || true
  if [[ -n $group ]] && kill -TERM -- "-$group"; then
    while kill -CONT -- "-$group" && ((SECONDS < deadline)); do sleep 0.05; done
    kill -KILL -- "-$group" || true
  fi
  group='' watchdog=''
} 2>/dev/null

# execute SECONDS COMMAND: runs it in a process group of its own, and leaves none of its processes. Sets $status to its
# exit code, or to "timeout". A shell ignores set -e in all that a condition calls, so never call this from one.
execute() {
  local began=$SECONDS is_interrupted=false
  # An exit must wait until both process groups are known, or it would leave one running.
  trap 'is_interrupted=true' INT TERM HUP
  set -m
  # With CI, tests fail instead of being skipped if a program is missing.
  (set +m; export CI=true; eval "$2") </dev/null 7>&- &
  group=$!
  (set +m; sleep "$1" && end_step) </dev/null &>/dev/null 7>&- &
  watchdog=$!
  disown "$watchdog"
  set +m
  trap 'exit 130' INT TERM HUP
  ! $is_interrupted || exit 130
  status=0
  wait "$group" || status=$?
  ((SECONDS - began < $1)) || status=timeout
  end_step
}

# judge STATUS LOG: prints the verdict, and how many tests passed and were skipped. It adds up the totals of test-total,
# simulate and explore, and the verdicts of the other commands.
judge() {
  awk -v status="$1" '
    { gsub(/\033\[0m/, "") } # Maven ends with this, and without a line break
    /^[0-9]+ passed, [0-9]+ failed/ { passed += $1; failed += $3; if ($6 == "skipped") skipped += $5 }
    /^PASS / { passed++ }
    /^FAIL / { failed++ }
    /^NOT RUN / { skipped++; incomplete = 1 }
    END {
      verdict = status == "timeout" ? status : status || failed ? "failed" : incomplete || !passed ? "skipped" : "passed"
      print verdict, passed + 0, skipped + 0
    }' "$2"
}

# run_step STEP: runs it with $seed. An interrupted step leaves no result.
run_step() {
  local log=$state/$1.log command=${commands[$1]//SEED/$seed} began=$SECONDS status=0 missing verdict counts
  echo "$1: $command" | tee "$log"
  missing=$(missing_for "$1")
  if [[ -n $missing ]]; then
    echo "NOT RUN without $missing"
  else
    execute $((2 * ${budgets[$1]})) "$command"
  fi >>"$log" 2>&1
  [[ $(current_keys) == "$(key_of "$1")"* ]] || refuse "files have changed, so $1 has no result"
  read -r verdict counts < <(judge "$status" "$log")
  echo "$1 $(key_of "$1") $verdict $seed $counts $((SECONDS - began))" >>"$results"
  echo "  $verdict after $((SECONDS - began)) s"
  if [[ $verdict != passed ]]; then
    cp "$log" "$state/$1.$verdict.log"
    { grep -aE -m 6 'FAIL|NOT RUN|\[ERROR' "$log" || tail -n 6 "$log"; } | cut -c 1-300 | sed 's/^/  /'
  fi
}
