# The event store-leader, for a Kubernetes whose store is examples/etcd. A write of kubectl creates one ConfigMap.

store=(http://127.0.0.{1,2,3}:25379)
name_and_version='jsonpath={.metadata.name} {.metadata.resourceVersion}{"\n"}'

now_ms() {
  date +%s%3N
}

# Records when each write was acknowledged, with its name and version. A failed write may or may not be stored.
keep_writing() {
  set +x
  local number=0 written
  while [[ -e $work/writing ]]; do
    number=$((number + 1))
    if written=$(kubectl create configmap "write-$number" -o "$name_and_version" 2>> "$work/failed-writes"); then
      echo "$(now_ms) $written" >> "$work/acknowledged"
    fi
  done
}

has_written_since() {
  (($(tail -n 1 "$work/acknowledged" | cut -d ' ' -f 1) > $1))
}

# longest_pause FROM_MS UNTIL_MS: prints the longest time between two acknowledgements that overlaps this period.
longest_pause() {
  awk -v from="$1" -v until="$2" 'NR > 1 && $1 > from && last < until && $1 - last > longest { longest = $1 - last }
    { last = $1 } END { print longest }' "$work/acknowledged"
}

# Prints the number of the leader. Fails unless all members answer, and exactly one leads.
store_leader() {
  local IFS=,
  etcdctl --endpoints="${store[*]}" --command-timeout=1s endpoint status |
    awk -F ', ' '$5 == "true" { leaders++; leader = NR } END { if (leaders != 1) exit 1; print leader }'
}

store_revision() {
  etcdctl --endpoints="${store[0]}" get / -w fields | awk '$1 == "\"Revision\"" { print $3 }'
}

# The cluster starts a member again after 2 s, so the other two must end the pause.
kill_store_leader() {
  local leader began ended
  leader=$(store_leader)
  began=$(now_ms)
  kill -KILL "$(< "$K8S_LAB/state/store/$leader.pid")"
  echo "$leader" >> "$work/killed"
  sleep 2
  eventually 60 store_leader
  ended=$(now_ms)
  eventually 60 has_written_since "$ended"
  pauses+=("$(longest_pause "$began" "$ended")")
  at_most 2000 "${pauses[-1]}"
}

# Prints the writes in their order. It asks the store, because the API server would answer from what it has watched.
stored_writes() {
  etcdctl --endpoints="${store[0]}" get --prefix "/registry/configmaps/$namespace/write-" --keys-only -w fields |
    awk '$1 == "\"Key\"" { name = $3; gsub(/.*\/|"/, "", name) } $1 == "\"ModRevision\"" { print name, $3 }' | sort -n -k 2
}

has_watched_all() {
  stored_writes > "$work/stored"
  grep '^write-' "$work/watched" | diff "$work/stored" -
}

check_writes() {
  local lost
  eventually 20 has_watched_all
  lost=$(cut -d ' ' -f 2- "$work/acknowledged" | grep -vxFf "$work/stored") || true
  [[ ! $lost ]] || fail "acknowledged, but not stored: $lost"
  note "$(wc -l < "$work/acknowledged") writes acknowledged, $(wc -l < "$work/failed-writes") failed"
  note "$(wc -l < "$work/stored") stored and watched"
}

check_equal_members() {
  local revision i
  revision=$(store_revision)
  for i in 0 1 2; do
    etcdctl --endpoints="${store[i]}" get --prefix '' --rev="$revision" -w fields |
      grep -vE '^"(MemberID|Revision|RaftTerm)"' > "$work/contents-$i"
    cmp "$work"/contents-{0,"$i"} || fail "the members differ at revision $revision"
  done
  note "$(grep -c '^"Key"' "$work/contents-0") equal keys"
}

# unexpected PATTERN FILE...: fails the event if a line matches the pattern, but nothing in expected-errors.
unexpected() {
  grep -hE "$1" "${@:2}" | grep -vEf <(grep -vE '^(#|$)' "$root/lab/src/main/sh/k8s/expected-errors") > "$work/unexpected" || return 0
  fail "$(wc -l < "$work/unexpected") unexpected lines in ${2##*/}: $(head -n 3 "$work/unexpected" | cut -c 1-600)" || true
}

check_logs() {
  local logs=$K8S_LAB/state/logs i
  unexpected '^[WEF][0-9]{4} |^\{"level":"(warn|error|fatal)|^panic' "$logs/kube-apiserver.log"
  for i in 1 2 3; do
    unexpected 'WARN|ERROR|SEVERE|Exception|^etcd: ' "$logs/store-$i.log"
    [[ $(grep -c '^the process has ended' "$logs/store-$i.log") == "$(grep -cx $i "$work/killed")" ]] ||
      fail "member $i of the store has ended by itself" || true
  done
}

kill_under_writes() {
  local pauses=() writer
  echo "$(now_ms) $(kubectl create configmap write-0 -o "$name_and_version")" > "$work/acknowledged"
  "$(type -P kubectl)" get configmaps --watch -o "$name_and_version" > "$work/watched" &
  # shellcheck disable=SC2064
  trap "rm -f '$work/writing'; kill $! 2> /dev/null || true" EXIT
  eventually 20 grep -q '^write-0 ' "$work/watched"
  : > "$work/failed-writes"
  : > "$work/writing"
  keep_writing &
  writer=$!
  eventually 20 has_written_since "$(now_ms)"
  for _ in $(seq 10); do kill_store_leader; done
  rm "$work/writing"
  wait $writer
  note "pauses of ${pauses[*]} ms"
}

event_store-leader() {
  local revision endpoint
  kill_under_writes
  revision=$(store_revision)
  resize 4 upgrade --set replicas=4
  resize 3 upgrade --set replicas=3
  for endpoint in "${store[@]}"; do
    eventually 60 prints "has been compacted" etcdctl --endpoints="$endpoint" get / --rev="$revision"
  done
  check_writes
  check_equal_members
  check_logs
}
