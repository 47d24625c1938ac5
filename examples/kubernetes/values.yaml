# The defaults run the key-value example. values-ledger.yaml has what differs for the ledger.
# Switches, durations and sizes are spelt as on the command line: off, 1h30m, 10GiB.

# The number of members, at most 9, or 100 with partitions. 0 stops the group and keeps its data.
replicas: 3

# Spreads the state over the pods. The program must take the options of kv for this; the ledger does not.
partitions:
  # The number of partitions, which never changes. 0 runs one group. Write plain digits: Helm reads 1.000 as 1, and 010 as 8.
  count: 0
  # How many pods hold each partition. With fewer than 3, each restart interrupts some partitions.
  copies: 3
  # Whether the copies of a partition go to different zones. Needs Kubernetes 1.35, which gives each pod the label
  # topology.kubernetes.io/zone of its node. The pods then insist on three zones, whatever spread.zones says. Install
  # with three replicas and scale up later, because the lowest ordinals stay in a scale-down and must cover the zones.
  zones: false
  # How long a pod that is no longer wanted may take to give its copies away. It is part of the grace period. If pods
  # stop earlier, partitions can lack a majority until you raise replicas again. A new value applies only to new pods.
  drainSeconds: 3600
  # Where Redis clients are redirected, such as "$(POD_IP):6379" or "$(POD).example.com:6379". Empty for the name of the
  # pod, which only clients inside Kubernetes can resolve.
  announce: ""

# Whether empty pods may found a new, empty group. Set it to false after the first install.
founding: true

# How long an upgrade waits until the majority can spare a pod, and how long a pod that a rollout has deleted keeps
# running while the majority needs it. 0 turns both off. The wait is part of the grace period, so keep it short: a node
# autoscaler such as Karpenter ignores the disruption budget once the grace period no longer fits before the deadline of
# a drain. Kubernetes also takes that long to kill a deleted pod that hangs, and half as long to delete the namespace.
# Both waits rely on the readiness of the pods, which lags behind the loss of a machine. They end if the API server
# refuses their token. A running pod keeps the value that it was started with.
rolloutWaitSeconds: 300

# raft or paxos. A group keeps its engine.
engine: raft

image:
  repository: localhost/kv
  tag: 0.9.0-SNAPSHOT
  pullPolicy: IfNotPresent
  pullSecrets: []

application:
  # The names that the program gives to its cluster and its group.
  cluster: kv
  group: kv
  # The first arguments. templates/statefulset.yaml adds those that every application gets, and a password for --resp.
  args: [node, "--resp=0.0.0.0:6379"]
  # The port of the service RELEASE-client. The members use 7000, and health and metrics 8080.
  clientPort: 6379

# Further options of the members. A start replays the log after the last snapshot, so --snapshot-entries bounds its time.
extraArgs: []

# Options for the JVM of the members.
javaOptions: -XX:MaxRAMPercentage=50

# Further environment variables of the members, as in a pod.
env: []

resources:
  requests: {cpu: 500m, memory: 1Gi}
  limits: {memory: 1Gi}

# The volume of each member. Kubernetes does not let an upgrade change these.
storage:
  size: 10Gi
  # Empty for the default class.
  className: ""

# A Secret of your own, with the secret of the cluster under the key "secret", and the Redis password under "password".
# If this is empty, the chart generates RELEASE-secret, and never changes or deletes it. Tools that only render the chart,
# such as helm template and Argo CD, need a name here.
existingSecret: ""

# Whether a port also serves programs without a credential, which can then read and change all data. A group of
# release 0.8 needs these for one rollout.
insecure:
  # The port 7000, for members, remote clients and the command consenso.
  transport: false
  # The port of --resp.
  redis: false

# Certificates from your own authority, in place of the secret of the cluster.
tls:
  # A secret with ca.crt, tls.crt and tls.key. The certificate needs the URIs consenso:admin and
  # consenso:member:RELEASE-0 to consenso:member:RELEASE-8, or with partitions one for each pod.
  secret: ""
  # With a name, cert-manager writes and renews that secret. An external issuer also needs its group and its kind.
  issuer: {name: "", kind: Issuer, group: ""}

backup:
  # As in cron, such as "17 * * * *". Empty for no backups.
  schedule: ""
  # How many backups stay. The volume needs space for one more.
  keep: 7
  # A backup that takes longer fails.
  deadlineSeconds: 3600
  # The claim for the backups. If this is empty, the chart creates RELEASE-backups, and never deletes it.
  # A short job RELEASE-bind-... lets Kubernetes bind a new claim at once, so that helm --wait ends.
  existingClaim: ""
  size: 20Gi
  className: ""

# Continuously copies the log and the snapshots to S3, so that you can restore any moment.
archive:
  # Such as "s3://bucket/prefix?region=eu-west-1". Empty for no archive.
  location: ""
  # A secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Empty if the service account RELEASE has an IAM role.
  secret: ""
  # How far back a restore can go, such as 30d. Empty for the default of the program, which is 7d.
  retention: ""

# The service account RELEASE, which the members and a restore from the archive use.
serviceAccount:
  # Such as eks.amazonaws.com/role-arn, for an IAM role. Running pods do not notice a change.
  annotations: {}

# Runs a job on the volume of one member. Needs replicas=0. A forgotten action does no harm: the chart refuses it unless
# the group is stopped, recover refuses another last entry, and restore refuses a volume with data.
offline:
  # none; inspect: prints what recover would keep; recover: makes this member the only one; restore: fills an empty volume.
  # Partitions have only restore.
  action: none
  # The number at the end of the name of the pod.
  ordinal: 0
  # For recover: the last entry, as inspect has printed it.
  lastEntry: 0
  # For restore: the name of the backup, or "latest".
  backup: ""
  # For a restore from the archive, in place of backup: a time such as "2026-11-23T14:05:00Z", a log index, or "latest".
  until: ""
  # With until: the id of a history in the archive. Empty for the default of consenso restore.
  history: ""
  # For a restore of partitions that do not fit on one volume: those for this one, such as "0-31". Empty for all.
  only: ""

# The resources of the backups and of the other jobs.
jobResources:
  requests: {cpu: 100m, memory: 512Mi}

# Members are spread evenly over zones and nodes. DoNotSchedule insists on it; ScheduleAnyway only prefers it.
spread:
  zones: ScheduleAnyway
  nodes: DoNotSchedule

# Adds the annotations prometheus.io/scrape, port and path.
prometheus: true

podAnnotations: {}
nodeSelector: {}
tolerations: []
