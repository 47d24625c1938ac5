# The events about credentials, with the commands of docs/operate/kubernetes.md and docs/reference/helm-chart.md.
# Secrets stay in files, because the log of an event shows every command.

# stored KEY: prints a value of the Secret that the chart has generated.
stored() {
  kubectl get secret "$app-secret" -o "jsonpath={.data.$1}" | base64 -d
}

# Gives the load the credentials of the group.
fetch_credentials() {
  stored password > "$work/password"
  stored secret > "$work/secret.new"
  mv "$work/secret.new" "$work/secret"
}

keeps_credentials() {
  stored secret | cmp -s - "$work/secret" && stored password | cmp -s - "$work/password" || fail "the Secret has changed"
}

# new_secret FILE
new_secret() {
  "${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp "$root/lab/target/running.jar" io.consenso.cli.Consenso secret create "$1"
}

# Starts a pod with the programs of the image, but without a credential.
start_outsider() {
  kubectl create -f - <<END
apiVersion: v1
kind: Pod
metadata: {name: outsider}
spec:
  terminationGracePeriodSeconds: 0
  securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: shell
      image: localhost/$app:next
      imagePullPolicy: Never
      command: [cat]
      stdin: true
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
END
  kubectl wait pod/outsider --for=condition=Ready --timeout=90s
}

# give NAME: writes the input to /tmp/NAME in that pod.
give() {
  kubectl exec -i outsider -- sh -c "cat > /tmp/$1"
}

# For 30 s after a rollout, the name server may give the former address of a pod, or none.
first_address() {
  kubectl get pod "$app-0" -o 'jsonpath={.status.podIP}'
}

outsider_consenso() {
  local cluster=${app/ledger/default}
  kubectl exec outsider -- consenso "$@" --at="$(first_address):7000" --cluster="$cluster" --group="$app"
}

outsider_redis() {
  echo greeting | give words
  kubectl exec outsider -- java -XX:SharedArchiveFile=/app/app.jsa -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED \
    -cp /app/app.jar io.consenso.examples.kv.Kv load --file=/tmp/words --to="$(first_address):6379" "$@"
}

refuses_outsider() {
  refused "requires TLS" outsider_consenso status --insecure
  [[ $app != kv ]] || refused NOAUTH outsider_redis
}

admits_with_credentials() {
  kubectl exec "$app-0" -- consenso secret client-key /tmp/key
  kubectl exec "$app-0" -- sh -c 'cat /tmp/key && rm /tmp/key' |
    kubectl create secret generic "$app-client-key" --from-file=key=/dev/stdin
  kubectl get secret "$app-client-key" -o 'jsonpath={.data.key}' | base64 -d | give key
  outsider_consenso status --secret-file=/tmp/key
  refused administrator outsider_consenso backup /tmp/backup --secret-file=/tmp/key
  [[ $app == kv ]] || return 0
  give password < "$work/password"
  outsider_redis --resp-password-file=/tmp/password
}

shows_no_credential() {
  local pod
  {
    helm get notes "$app"
    helm get manifest "$app"
    kubectl get pods -o yaml
    for pod in "${pods[@]}"; do kubectl logs "$pod"; done
  } > "$work/shown"
  ! grep -qF -f "$work/secret" -f "$work/password" "$work/shown" || fail "$work/shown has the secret or the password"
}

event_closed() {
  start_outsider
  refuses_outsider
  kubectl exec outsider -- consenso secret create /tmp/other
  refused "another secret" outsider_consenso status --secret-file=/tmp/other
  admits_with_credentials
  shows_no_credential
  kubectl delete pod outsider
}

has_cluster_secret() {
  kubectl exec "$1" -- cat /secret/secret | cmp -s - "$work/secret"
}

# publish_cluster_secret FILE...: the kubelet updates a secret within about a minute, or when the pod changes.
publish_cluster_secret() {
  local pod
  cat "$@" > "$work/lines"
  kubectl create secret generic "$app-secret" --from-file=secret="$work/lines" --from-file="$work/password" --dry-run=client -o yaml |
    kubectl replace -f -
  fetch_credentials
  kubectl annotate pod -l "$members" --overwrite "secret=$RANDOM"
  for pod in "${pods[@]}"; do eventually 150 has_cluster_secret "$pod"; done
  sleep 2
}

replace_secret() {
  local before old=$work/old-secret new=$work/secret-$RANDOM
  before=$(processes "${pods[@]}")
  cp "$work/secret" "$old"
  new_secret "$new"
  publish_cluster_secret "$old" "$new"
  publish_cluster_secret "$new" "$old"
  publish_cluster_secret "$new"
  kubectl exec "$app-0" -- consenso status
  [[ $(processes "${pods[@]}") == "$before" ]] || fail "a pod has restarted"
}

event_secret() {
  keeps_credentials
  kubectl delete secret "$app-secret"
  refused "$app-secret is gone" upgrade
  kubectl create secret generic "$app-secret" --from-file="$work/secret" --from-file="$work/password"
  measure 1000 "replacement" replace_secret
  # The first revision has generated the former secret.
  measure 1000 "rollback" roll helm rollback "$app" 1
  keeps_credentials
  helm uninstall "$app"
  kubectl wait pod -l "$members" --for=delete --timeout=90s
  install_chart "$chart" founding=false
  settled 3
  keeps_credentials
}

# Imports the examples of the last release as the image localhost/EXAMPLE:released, with the JVM of the current image.
import_released_image() {
  local files=$K8S_LAB/state/released-$namespace main=kv.Kv
  [[ $app == kv ]] || main=ledger.LedgerCommand
  cp -a "$chart/image/target/root" "$files"
  cp "$RELEASED/examples/target/running.jar" "$files/app/app.jar"
  rm "$files/app/app.jsa"
  ln -s /java/bin/java "$files/bin/java"
  printf '%s\n' '#!/bin/sh' \
    "exec java -Xshare:off --enable-native-access=ALL-UNNAMED -cp /app/app.jar io.consenso.examples.$main \"\$@\"" > "$files/bin/start"
  chmod -R a+rX "$files"
  chmod a+x "$files/bin/start"
  "$root/lab/src/main/sh/k8s/cluster" image "localhost/$app:released" "$files" "$files.tar" /bin/start
  ctr -n k8s.io images import "$files.tar"
  rm -r "$files" "$files.tar"
}

# refuses_without_hook VALUES
refuses_without_hook() {
  take_down
  refused "would stop $app-2.* make $app-0 ready" upgrade --set "$1"
  kubectl uncordon node
  settled 3
}

# The group begins with the chart and the build of the last release, without TLS, and with pods that have no hook.
event_old-chart() {
  local first=image.tag=next,insecure.transport=true,insecure.redis=true,rolloutWaitSeconds=300,founding=false
  load await
  settled 3
  refused "two rollouts. 1. Upgrade with --set image.tag=NEW,.*insecure.transport=true" upgrade
  refused "two rollouts" upgrade --set image.tag=next
  refused "Also set image.tag" upgrade --set insecure.transport=true,insecure.redis=true
  measure 1000 "refusal" refuses_without_hook "$first"
  measure 1000 "first rollout" roll upgrade --set "$first"
  prints RolloutGuard kubectl get pod "$app-0" -o 'jsonpath={.spec.containers[0].lifecycle}'
  prints "accepts connections without TLS" kubectl exec "$app-0" -- consenso status
  start_outsider
  outsider_consenso status --insecure
  [[ $app != kv ]] || outsider_redis
  fetch_credentials
  measure 1000 "second rollout" roll upgrade --set insecure.transport=false,insecure.redis=false
  refuses_outsider
  keeps_credentials
}
