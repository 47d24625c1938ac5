# The events of kv with partitions. They replace those of the same names.
partitions=12

# redis HOST:PORT COMMAND: prints the value in the reply. Follows redirections to the names of pods.
redis() {
  local address reply socket
  address=$(awk -v name="${1%:*}" '$2 == name { print $1 }' "$work/hosts")
  [[ $address ]] || fail "a client is sent to $1, which is not the name of a pod" || return
  exec {socket}<> "/dev/tcp/$address/${1##*:}"
  printf '%s\r\n' "AUTH $(< "$work/password")" "$2" >&"$socket"
  read -r -t 30 reply <&"$socket"
  [[ $reply == +OK* ]] || fail "AUTH replies $reply" || return
  read -r -t 30 reply <&"$socket"
  [[ $reply != '$'[0-9]* ]] || read -r -t 30 reply <&"$socket"
  exec {socket}>&-
  reply=${reply%$'\r'}
  if [[ $reply == -MOVED* ]]; then redis "${reply##* }" "$2"; else echo "$reply"; fi
}

# each_key COMMAND REPLY: replaces @ in both with the numbers of the keys.
each_key() (
  set +x
  for key in $(seq 100); do
    reply=$(redis "$app-0.$app.$namespace.svc:6379" "${1//@/$key}")
    [[ $reply == "${2//@/$key}" ]] || fail "${1//@/$key} replies $reply"
  done
)

write_keys() {
  each_key "SET key-@ $1-@" +OK
}

read_keys() {
  each_key "GET key-@" "$1-@"
}

# The finalizer keeps the last pod in the API, however fast its copies move.
refuses_while_draining() {
  kubectl patch pod "$app-5" --type=merge -p '{"metadata": {"finalizers": ["consenso.io/lab"]}}'
  upgrade --set replicas=3
  refused "$app-5 must give their copies away" upgrade --set replicas=6
  kubectl patch pod "$app-5" --type=merge -p '{"metadata": {"finalizers": null}}'
}

event_scale() {
  write_keys scale
  refused "installed with $partitions, and the number never changes" upgrade --set partitions.count=24
  refused "installed with $partitions, and the number never changes" upgrade --set partitions.count=0
  refused "needs Kubernetes 1.35" upgrade --set partitions.zones=true
  measure 2000 "to 6" resize 6 upgrade --set replicas=6
  read_keys scale
  measure 2000 "to 3" resize 3 refuses_while_draining
  read_keys scale
}

# Four of six pods would stay, so the hook of one group would let the last one stop.
upgrades_while_down() {
  local before
  before=$(processes "$app"-{1..5})
  take_down
  refused "Make $app-0 ready before you lower" upgrade --set replicas=3
  eventually 30 refuses_eviction "$app-1"
  upgrade --no-hooks --set "podAnnotations.rollout=r$RANDOM"
  eventually 60 prints "delays its stop: partitions may need it" kubectl logs "$app-5"
  sleep 5
  [[ $(processes "$app"-{1..5}) == "$before" ]] || fail "a pod has stopped although partitions need it"
  kubectl uncordon node
  settled 6
}

refuses_eviction() {
  prints '^0$' kubectl get "poddisruptionbudget/$app" -o 'jsonpath={.status.disruptionsAllowed}' &&
    refused "disruption budget" evict "$1"
}

# After the event scale, the new pods find the volumes of removed ones.
event_rescale() {
  write_keys rescale
  measure 2000 "to 6" resize 6 upgrade --set replicas=6
  read_keys rescale
  measure 2000 "upgrade" upgrades_while_down
  measure 2000 "to 3" resize 3 upgrade --set replicas=3
  read_keys rescale
}

take_backup() {
  upgrade --set backup.schedule=@yearly
  kubectl create job backup-now --from="cronjob/$app-backup"
  kubectl wait job/backup-now --for=condition=Complete --timeout=90s
}

event_backup() {
  local values=offline.action=restore,offline.backup=latest
  write_keys backup
  load members 3
  measure 2000 "backup" take_backup
  stop_group
  load lost 1
  refused "was stopped with 3 replicas" upgrade --set replicas=2,partitions.copies=2
  kubectl delete pvc -l "$members"
  upgrade --set "$values,offline.ordinal=0,offline.only=0-4"
  upgrade --set "$values,offline.ordinal=1,offline.only=5-$((partitions - 1))"
  start_group "$values"
  read_keys backup
}
