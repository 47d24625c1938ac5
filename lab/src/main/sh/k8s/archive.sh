# The event archive, with the commands of docs/reference/helm-chart.md. SeaweedFS runs on the node and serves as S3.

start_s3() {
  local files=$K8S_LAB/state/s3-$namespace
  mkdir -p "$files"
  echo '{"identities": [{"name": "writer", "credentials": [{"accessKey": "test-writer", "secretKey": "test-secret"}],
    "actions": ["Read", "List", "Write"]}]}' > "$files/identities.json"
  printf '%s\n' AWS_ACCESS_KEY_ID=test-writer AWS_SECRET_ACCESS_KEY=test-secret > "$work/s3.env"
  WEED_MASTER_VOLUME_GROWTH_COPY_1=1 weed -logtostderr=true server -dir="$files" -ip=10.88.0.1 -ip.bind=10.88.0.1 \
    -master.telemetry=false -master.peers=none -master.volumeSizeLimitMB=1024 -volume.max=32 -volume.minFreeSpace=200MiB \
    -s3 -s3.config="$files/identities.json" -s3.port.iceberg=0 > "$work/s3.log" 2>&1 5>&- 6<&- &
  s3_pid=$!
  # SeaweedFS also listens on sockets, which it names by their ports.
  trap 'kill -KILL $s3_pid || true; rm -f /tmp/seaweedfs-*-{8333,8888,18080,18333,18888,19333}.sock' EXIT
  # A bucket is a directory of the filer.
  eventually 120 curl -fsS --noproxy '*' --max-time 10 -X POST http://10.88.0.1:8888/buckets/archives/
}

# restore_until MOMENT: replaces all volumes by what the archive has. The writes before the last "members" must survive.
restore_until() {
  local values=offline.action=restore,offline.ordinal=0,offline.backup=,offline.until=$1
  stop_group
  load lost 1
  kubectl delete pvc -l "$members"
  upgrade --set "$values"
  start_group "$values" --set offline.until=,offline.history=
}

event_archive() {
  local moment later
  start_s3
  kubectl create secret generic "$app-s3" --from-env-file="$work/s3.env"
  measure 1000 "archive on" roll upgrade \
    --set "archive.location=s3://archives/$app?endpoint=http://10.88.0.1:8333&region=us-east-1,archive.secret=$app-s3"
  sleep 2
  moment=$(date -u +%FT%TZ)
  sleep 1
  measure 1000 "after the moment" sleep 10
  later=$(answered writes)
  restore_until "$moment"
  ((missing >= later)) || fail "$later writes came after $moment, but only $missing are gone"

  # The restored group archives a new history.
  measure 1000 "restored" sleep 10
  load members 3
  sleep 2
  restore_until latest
  roll upgrade --set archive.location=,archive.secret=
}
