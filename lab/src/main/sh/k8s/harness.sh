# What the events share: the load, the logs, certificates, and questions to the group. None of it changes the group.

# Some commands of kubectl would wait for ever.
kubectl() {
  timeout 240 kubectl "$@"
}

fail() {
  echo "$*" | tee -a "$work/problems" >&2
  return 1
}

# eventually SECONDS COMMAND...
eventually() {
  local deadline=$((SECONDS + $1))
  until "${@:2}"; do
    ((SECONDS < deadline)) || fail "not within $1 s: ${*:2}" || return
    sleep 1
  done
}

# prints PATTERN COMMAND...: succeeds if the output matches, whatever the exit code.
prints() {
  local output
  output=$("${@:2}" 2>&1) || true
  [[ $output =~ $1 ]] || { echo "$output" | tail -n 5; return 1; }
}

# refused PATTERN COMMAND...
refused() {
  local output
  ! output=$("${@:2}" 2>&1) || fail "not refused: ${*:2}"
  [[ $output =~ $1 ]] || fail "refused without '$1': $output"
}

# The kubelet deletes the log of a pod with the pod. A hard link keeps it.
keep_logs() {
  while sleep 1; do cp -rln "$K8S_LAB/state/var-log/pods/${namespace}_"* "$work/pods" 2> /dev/null || true; done
}

# The load reads the addresses of the pods from a file. Its lookups would otherwise fill the cache of the name server.
follow_addresses() {
  local -A addresses
  local pod address
  while read -r pod address; do
    [[ $address && $address != "${addresses[$pod]:-}" ]] || continue
    addresses[$pod]=$address
    for pod in "${!addresses[@]}"; do echo "${addresses[$pod]} $pod.$app.$namespace.svc"; done > "$work/hosts.new"
    mv "$work/hosts.new" "$work/hosts"
  done
}

# start_load FLAG...
start_load() {
  local at
  at=$(printf "$app-%s.$app.$namespace.svc:7000," 0 1 2)
  echo "127.0.0.1 localhost" > "$work/hosts"
  mkfifo "$work"/{pods.pipe,in.pipe,out.pipe}
  "$(type -P kubectl)" get pods -l "$members" --watch -o 'jsonpath={.metadata.name} {.status.podIP}{"\n"}' > "$work/pods.pipe" &
  follow_addresses < "$work/pods.pipe" &
  "${JAVA_HOME:+$JAVA_HOME/bin/}java" -Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Djdk.net.hosts.file="$work/hosts" \
    -cp "$root/lab/target/running.jar" io.consenso.tests.processes.availability.WriteLoad --example="$app" --at="${at%,}" \
    --partitions="$partitions" "$@" < "$work/in.pipe" > "$work/out.pipe" 2> "$work/load.log" &
  load_pid=$!
  exec 5> "$work/in.pipe" 6< "$work/out.pipe"
}

# Sends a line to WriteLoad, and sets $answer.
load() {
  echo "$*" >&5
  read -r -t 300 answer <&6 || answer="no answer"
  [[ $answer == ok* ]] || fail "$*: $answer"
}

# Prints a number of the last answer.
answered() {
  [[ $answer =~ \ $1=([0-9]+) ]] && echo "${BASH_REMATCH[1]}"
}

note() {
  echo "$*" >> "$work/notes"
}

# at_most BOUND_MS MS: a miss fails the event, but does not end it.
at_most() {
  (($2 <= $1)) || fail "$2 ms without a write, but the bound is $1 ms" || true
}

# measure BOUND_MS NAME COMMAND...: checks the longest time without a write while the command runs.
measure() {
  load begin "$2"
  "${@:3}"
  load end
  note "$2 $(answered longest_ms) ms"
  at_most "$1" "$(answered longest_ms)"
}

# Waits until the group has this number of pods and of voters, and all are ready and have all writes.
settled() {
  kubectl rollout status "statefulset/$app" --timeout=180s
  kubectl wait "statefulset/$app" --for="jsonpath={.status.replicas}=$1" --timeout=90s
  kubectl wait pod -l "$members" --for=condition=Ready --timeout=90s
  load members "$1"
}

# Prints the first member with this role.
member() {
  kubectl exec "$app-0" -- consenso status | awk -v role="$1" '!found && $2 == role { print $1; found = 1 } END { exit !found }'
}

# Prints what changes when one of these pods, or its process, starts again.
processes() {
  kubectl get pod "$@" --no-headers -o 'custom-columns=:.metadata.uid,:.status.containerStatuses[0].restartCount'
}

# is_replaced POD FORMER_PROCESSES
is_replaced() {
  local now
  now=$(processes "$1") && [[ $2 != *"${now%% *}"* ]]
}

volume_of() {
  kubectl get pvc "data-$1" -o 'jsonpath={.spec.volumeName}'
}

# Prints when the process of the pod began to listen, in milliseconds since 1970. The start of the replica is its first line after that.
listens_since() {
  local time
  time=$(kubectl logs "$1" --timestamps | awk '!found && / ReplicaAssembly - / { print $1; found = 1 }')
  [[ $time ]] && date -d "$time" +%s%3N
}

new_authority() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj "/CN=$1" \
    -keyout "$work/$1.key" -out "$work/$1.crt" 2> /dev/null
}

# write_secret ISSUER TRUSTED...: writes a new certificate, with the content that the chart asks of cert-manager.
write_secret() {
  local files uris authority
  files=$(mktemp -d "$work/tls.XXXX")
  uris=$(printf ",URI:consenso:member:$app-%s" {0..8})
  for authority in "${@:2}"; do cat "$work/$authority.crt"; done > "$files/ca.crt"
  openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$app" -keyout "$files/tls.key" 2> /dev/null |
    openssl x509 -req -CA "$work/$1.crt" -CAkey "$work/$1.key" -CAcreateserial -days 1 -out "$files/tls.crt" \
      -extfile <(printf '%s\n' "subjectAltName=URI:consenso:admin$uris" extendedKeyUsage=serverAuth,clientAuth) 2> /dev/null
  ln -s "$files" "$work/tls.new"
  mv -T "$work/tls.new" "$work/tls"
  kubectl create secret generic "$app-tls" --type=kubernetes.io/tls --from-file="$files" --dry-run=client -o yaml |
    kubectl apply -f -
}

has_secret() {
  kubectl exec "$1" -- cat /tls/ca.crt /tls/tls.crt | cmp -s - <(cat "$work"/tls/{ca,tls}.crt)
}
