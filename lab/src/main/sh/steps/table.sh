# The steps of lab/release-check and lab/soak:
#
#   step release|soak NAME BUDGET PROGRAMS COMMAND...
#
# BUDGET is in seconds on two cores, and at most 600 in the release check. It leaves room for a slower machine, and a step
# fails after twice that time. PROGRAMS are names for install-programs, or a dash. SEED in a command becomes the seed.
# A command must print "PASS ..." or "N passed, M failed".
source "$scripts/steps/commands.sh"
last_release=$(last_release)
signing=gpg,gpg-agent
servers=cc,openssl,redis-server,etcd,etcdctl,weed

step release build-today        300 - build_today
step soak    build-today        300 - build_today
step release build-last-release 300 - verdict "$scripts/old-jars" "consenso@$last_release"

step release packaging-release      300 $signing             trial_release
step release packaging-archive      240 $signing             released lab/check archive lab/target/release
step release packaging-maven        300 $signing             released lab/check new-project --release=lab/target/release maven
step release packaging-environments 300 -                    lab/check environments
step release packaging-boot         300 -                    built lab/check spring
step soak    packaging-boot-control 480 -                    built verdict lab/check spring --control
step soak    packaging-gradle       600 $signing,gradle      released lab/check new-project --release=lab/target/release gradle
step soak    packaging-clone        600 gradle               lab/check new-project --clone maven gradle
step soak    packaging-page         300 chromium,npm,openssl lab/check page

# tests NAME BUDGET PROGRAMS PATTERN: the release check runs the tag long of these classes, and the soak runs them whole.
tests() {
  step release "long-$1"  "$2"         "$3" long_tests "$4"
  step soak    "tests-$1" $((10 * $2)) "$3" all_tests "$4"
}
runtime=tests/runtime/src/test/java/io/consenso/tests/runtime
tests engines      240 -              'consensus-(raft|paxos)/'
tests disk-faults  360 cc             'consensus-storage-rocksdb/.*(Damage|FailingDisk|MigrationFault)'
tests storage      360 cc             'consensus-storage-rocksdb/(?!.*(Damage|FailingDisk|MigrationFault))'
tests library      420 openssl        'cli/|consensus-(?!raft|paxos|storage-rocksdb)'
tests integrations 240 openssl        'integrations/'
tests examples     240 $servers       'examples/(?!etcd-server)'
tests etcd-trial   300 -              'examples/etcd-server/.*/trial/'
tests etcd-compare 240 $servers       'examples/etcd-server/.*/compare/'
tests etcd-rest    360 $servers       'examples/etcd-server/(?!.*/(trial|compare)/)'
tests autopilot    360 -              "$runtime/autopilot/"
tests runtime-a-l  300 -              "$runtime/(?!autopilot/)[a-l]"
tests runtime-rest 300 -              "(?!$runtime/[a-l])tests/runtime/"
tests partitions   360 -              'tests/partitions/'
tests others       300 $servers       'tests/(?!runtime|partitions)'
tests lab          240 -              'lab/(?!.*MutantTest)'

# scenario ENGINES NAME BUDGET PROGRAMS TEXT: the release check runs it with these engines, and the soak with the others.
scenario() {
  local engine check
  for engine in raft paxos; do
    if [[ $1 == "$engine" || $1 == both ]]; then check=release; else check=soak; fi
    step $check "$2-$engine" "$3" "$4" lab/smoke --engine=$engine --seed=SEED "$5"
  done
}
scenario both  upgrade-group            300 -       'last release with one group'
scenario raft  upgrade-partitions       480 -       'last release with partitions'
scenario both  upgrade-keys             180 cc      'last release with idempotency keys'
scenario raft  upgrade-secret           180 cc      'last release to a secret'
scenario none  smoke-kills              180 openssl 'leader and followers in turn'
scenario none  smoke-recovery           180 -       'recovery through snapshot'
scenario none  smoke-power              180 cc      'after the first start'
scenario none  smoke-full-disks         180 cc      'full disks without a restart'
scenario none  smoke-damage             180 -       'a flipped bit'
scenario raft  smoke-locks              120 -       'lock service'
scenario paxos smoke-majority           120 -       'a lost majority'
scenario raft  smoke-members            120 -       'changes of the members'
scenario paxos smoke-slow-link          120 -       'snapshot over a link'
scenario raft  smoke-machine            120 cc      'a name server that hangs'
scenario paxos smoke-volumes            120 unshare 'small volumes'
scenario raft  smoke-growing-state      300 unshare 'growing state: one group'
scenario paxos smoke-growing-groups     300 unshare 'growing state: many groups'
scenario raft  smoke-overload           120 -       '2,000 clients'
scenario paxos smoke-ledger-kills       120 cc      'ledger: kills'
scenario raft  smoke-ledger-retries     180 cc      'ledger: retries'
scenario raft  smoke-ledger-members     120 cc      'ledger: a full disk'
scenario paxos smoke-ledger-one-step    120 cc      'at one step'
scenario none  smoke-ledger-each-step   600 cc      'at each step'
scenario raft  smoke-autopilot-kv       300 openssl 'autopilot of kv'
scenario paxos smoke-autopilot-ledger   300 openssl 'autopilot of ledger'
scenario both  smoke-standby            240 -       'a take-over and the way back'
scenario raft  smoke-partitions         240 -       'then a lost zone'
scenario paxos smoke-migration-kills    180 -       '1 to 2 with kills'
scenario raft  smoke-migration-waits    180 -       '1 to 2 with the waits'
scenario paxos smoke-jobs-upgrade       360 cc      'examples/jobs: kills'
scenario raft  smoke-jobs-archive       240 cc,weed 'restored from S3'

# search NAME MINUTES COMMAND...: the release check searches for these minutes, and the soak for 8 with each engine.
search() {
  local engine
  step release "search-$1" $((60 * $2 + 60)) - "${@:3}" --seed=SEED --engine=both --minutes="$2"
  for engine in raft paxos; do
    step soak "search-$1-$engine" 600 - "${@:3}" --seed=SEED --engine=$engine --minutes=8
  done
}
search styles            3 lab/simulate --threads="$(nproc)" --seeds-min=10 --style=all
search witness           1 lab/simulate --threads="$(nproc)" --seeds-min=10 --witness
search autopilot         1 lab/simulate --threads="$(nproc)" --seeds-min=5 --autopilot
search autopilot-witness 1 lab/simulate --threads="$(nproc)" --seeds-min=5 --autopilot --witness
search recipes           1 lab/simulate --threads="$(nproc)" --seeds-min=10 --recipes
search overload          1 lab/simulate --threads="$(nproc)" --seeds-min=20 --overload
search partitions        3 lab/simulate --threads="$(nproc)" --seeds-min=20 --partitions
search several-faults    3 lab/explore --cases=10 --shares
search starts            2 lab/explore --cases=1 --script=starts
# A few seeds are known to fail; see docs/internals/faults.md.
step soak search-healthy-load 600 - lab/simulate --threads="$(nproc)" --seeds-min=20 --healthy-load --seed=SEED --engine=both --minutes=8

disks='consensus-storage-rocksdb/.*/(PowerLoss|FailingDisk)Test'
step release seeds-disks     240 cc new_seeds SEED 2    "$disks"
step release seeds-archive   180 -  new_seeds SEED 10   '.*/ArchiveTrialTest'
step release seeds-standby   180 -  new_seeds SEED 30   '.*/StandbyTrialTest'
step release seeds-races     600 -  lab/check races --seed=SEED --seeds=3
step soak    seeds-races     1800 - lab/check races --seed=SEED --seeds=10
step soak    seeds-disks     600 cc new_seeds SEED 10   "$disks"
step soak    seeds-archive   600 -  new_seeds SEED 50   '.*/ArchiveTrialTest'
step soak    seeds-standby   600 -  new_seeds SEED 200  '.*/StandbyTrialTest'
step soak    seeds-engines   600 -  new_seeds SEED 50   '.*/(Raft|Paxos)TrialTest'
step soak    seeds-trials    600 -  new_seeds SEED 50   '.*/((Rocks|Lock|Coordination)Trial|Bank|TimedBank)Test'
step soak    seeds-contracts 600 cc new_seeds SEED 50   '.*(ContractTest|Properties|/(FailingMemory|Checkpoint|MembershipSchedule)Test).java'
step soak    seeds-classic   600 -  new_seeds SEED 5000 'consensus-coordination/.*/(mutex|election|agreement)/\w+Test'

step release costs-raft  540 - costs raft
step soak    costs-paxos 540 - costs paxos

for engine in raft paxos; do
  step soak seeds-etcd-$engine 1800 - maven_tests -pl examples/etcd-server -am -Dtest="EtcdTrialTest#$engine" \
    -Dconsenso.seed=SEED -Dconsenso.seeds=150
  for part in {1..8}; do
    step soak single-faults-$engine-$part 600 - lab/explore --seed=SEED --engine=$engine --family=single --part=$part/8 --cases=1000000
  done
done

step soak mutants-engines 1800 - all_tests 'lab/.*/(Raft|Paxos)MutantTest'
step soak mutants-rest    1800 - all_tests 'lab/.*/(?!(Raft|Paxos)MutantTest)\w*MutantTest'
step soak models-move     600  - lab/check models --large 'm*'
step soak models-rest     600  - lab/check models --large '[!m]*'

cluster=root,cgroup-v1,micromamba,cc,curl,openssl
for engine in raft paxos; do
  step soak kubernetes-kv-$engine    1800 $cluster lab/check kubernetes --example=kv --engine=$engine
  step soak kubernetes-store-$engine 600  $cluster lab/check kubernetes --store=$engine
done
step soak kubernetes-ledger     600 $cluster lab/check kubernetes --example=ledger
step soak kubernetes-partitions 600 $cluster lab/check kubernetes --example=partitions

# tool NAME PROGRAMS ARGUMENT...: a tiny run of a measurement shows that it still works.
tool() {
  step soak "tools-$1" 300 "$2" verdict lab/bench "${@:3}"
}
tool figures         -    figures distance
tool service         -    service --systems=consenso-raft,consenso-paxos --rows=1000 --warm-up=1 --seconds=1 --rounds=1
tool throughput      -    throughput short systems=consenso-raft,limit-disk,limit-echo inflight=64 warmup=1 failovers=1 commands=1000
tool groups          -    groups --engine=paxos --groups=4 --idle=8 --seconds=1
tool old-groups      -    groups --systems=consenso-raft,consenso-raft@$last_release --groups=4 --seconds=1 --rounds=1
tool remote          -    throughput short systems=consenso-paxos-plain,consenso-raft-remote,consenso-raft-remote@$last_release inflight=64 warmup=1
tool large-state     -    large-state --mib=8 --seconds=1
tool disk-state      -    disk-state --mib=40 --seconds=2
tool archive         weed archive --s3 --mib=8 --rounds=1 --seconds=1
tool restore         -    restore --partitions=2
tool many-machines   -    many-machines --machines=20 --mib=1
tool many-partitions -    many-partitions --partitions=6 --mib=1
tool overload        -    overload --cases=apply,large
tool distance        -    distance --mbit=100
tool proxy           -    distance --mbit=100 --sockets --engine=raft
tool standby         -    standby --rate=100 --seconds=1
tool compare         -    compare --seeds=1 --seconds=1
tool dependability   -    dependability --seeds=1 --hours=1
tool micro           -    micro -f 0 -wi 0 -i 1 -r 10ms -foe true -v SILENT
