// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.archivetrial;

import static io.consenso.tests.runtime.archivetrial.Setting.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.GroupIdentity;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.faults.FaultOptions;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.faults.Faults;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import io.consenso.tests.runtime.archivetrial.UnreliableArchive.Condition;
import io.consenso.tests.runtime.fixture.Protocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One history of a group that archives under load, while its nodes, its network and its archive fail. */
final class ArchivingGroup implements AutoCloseable {
    private static final Duration FAULTY = Duration.ofSeconds(50);
    private static final Duration RECOVERY = Duration.ofSeconds(40);
    private static final Duration LAG_MAX = Duration.ofSeconds(5);

    /** Far more than all ordinary commands of a run, so only {@link #exceedBacklog} may cause a gap. */
    private static final int BACKLOG_BYTES = 1 << 20;

    /** Without a number, the archive has nothing yet. */
    private static final Pattern NAMED_GAP = Pattern.compile(" has a gap (?:after entry (\\d+)|until)");

    private static final FaultOptions FAULTS = FaultOptions.everything(1)
            .withKinds(Stream.of(
                            "crash kill stop transfer crash-in-task restart-loop blackout pause leave isolate partition one-way",
                            "cut flapping reset loss duplication reordering drift clock-skew disk-stall slow-disk")
                    .flatMap(names -> Stream.of(names.split(" ", -1)))
                    .map(FaultKind::parse)
                    .collect(Collectors.toSet()))
            .withWeight(FaultKind.LEAVE, 10)
            .withPace(Duration.ofSeconds(2), Duration.ofSeconds(3))
            .withSwarm(false);

    final UnreliableArchive archive;
    private final Setting setting;
    private final RandomGenerator random;
    private final Simulation simulation;
    private final SimulatedCluster<ReplicatedState> cluster;
    private final List<String> acknowledged = new ArrayList<>();
    private final List<Long> migrating = new ArrayList<>();
    private final Set<PeerId> absentInUpgrade = new HashSet<>();
    private final Map<PeerId, Long> appliedEntries = new HashMap<>();
    private final Map<PeerId, Long> fetchedSnapshots = new HashMap<>();
    private final Set<PastHistory.Gap> gapsOfNewLeaders = new HashSet<>();
    private Optional<PeerId> lastLeader = Optional.empty();
    private long firstIndex;
    private boolean isGapReported;
    private boolean isUpgradedUnarchived;
    private int version;

    /** Creates a group that begins with this version, and migrates to the next one. */
    ArchivingGroup(Setting setting, Protocol protocol, MemoryArchiveStore store, int firstVersion) {
        this.setting = setting;
        version = firstVersion;
        random = setting.random();
        long seed = random.nextLong();
        simulation = new Simulation(seed);
        archive = new UnreliableArchive(setting, simulation, store);
        ReplicaOptions.Builder options = ReplicaOptions.builder()
                .snapshotEvery(random.nextInt(30, 120), BACKLOG_BYTES / 2, Duration.ofHours(1))
                .trailingEntries(random.nextInt(10))
                .compressSnapshots(random.nextBoolean())
                .archiveRetention(setting.retention())
                .archiveBacklogBytesMax(BACKLOG_BYTES);
        if (seed % 3 == 0) {
            // The members then compact their logs before the version rises.
            options.haltOnDivergence(false);
            setting.count("upgrade that accepts other outcomes");
        }
        cluster = setting.cluster(simulation, protocol, random.nextInt(4) == 0 ? 4 : 3)
                .options(peer -> options.version(version)
                        .archive(archive.seenBy(simulation.node(peer)))
                        .build());
        if (setting.hasWitness()) {
            cluster.witnesses(cluster.peer(3));
            setting.count("witness");
        }
        // A leader can end its gap within milliseconds.
        simulation.afterEachEvent(this::noteGapOfNewLeader);
    }

    void found() {
        cluster.start();
    }

    /** Starts the first member from the archive. The operator of the faults adds the others. */
    void startFrom(Restore restore) {
        restore.start(cluster);
        // Until its first snapshot is archived, a restored history has nothing that could be restored.
        simulation.run(LAG_MAX);
        firstIndex = cluster.status(cluster.peer(1)).appliedIndex();
    }

    /** Lets a member catch up from a snapshot beyond the end of the archive, and then lead. */
    void electLaggingMember() {
        PeerId leader = leader();
        List<PeerId> followers =
                cluster.peers().stream().filter(peer -> !peer.equals(leader)).toList();
        PeerId lagging = followers.get(0);
        work(LAG_MAX, 100);
        cluster.crash(lagging);
        work(Duration.ofSeconds(20), 100);
        archive.set(Condition.DOWN);
        work(Duration.ofSeconds(15), 100);
        cluster.restart(lagging);
        work(Duration.ofSeconds(3), 100);
        cluster.await(cluster.transferLeadership(leader, lagging), SOON);
        archive.set(Condition.HEALTHY);
        // The others would fill the gap within seconds, unless they catch up from a snapshot too.
        leaveBehind(leader, Duration.ofSeconds(3));
        leaveBehind(followers.get(1), Duration.ofSeconds(20));
    }

    private void leaveBehind(PeerId member, Duration absence) {
        cluster.crash(member);
        work(absence, 50);
        cluster.restart(member);
        work(Duration.ofSeconds(1), 100);
    }

    /** Runs the history to its end, and leaves the final content of the archive in the given store. */
    PastHistory run(MemoryArchiveStore remains) {
        runFaults();
        if (isUpgradedUnarchived && isGapReported) {
            // An upgrade drops entry 1 even if the archive lacks it; see OldestVersion.
            firstIndex = firstArchivedSnapshot();
            setting.count("upgrade before the first upload");
        }
        Set<PastHistory.Gap> reported = Set.copyOf(gapsOfNewLeaders);
        PastHistory.Gap gap = setting.exceedsBacklog() ? exceedBacklog() : PastHistory.Gap.NONE;
        // Some advice stays for a minute after its cause.
        for (int second = 0; second < 60 && advice().contains("archive"); second++) {
            work(Duration.ofSeconds(1), 1_000);
        }
        assertThat(advice()).as("the advice after the faults").doesNotContain("archive");
        long lastIndex = setting.query(cluster, leader()).index();
        work(LAG_MAX, 200);
        remains.objects().putAll(archive.copy().objects());
        List<Chronicle.State> states =
                setting.chronicle().pathTo(setting.query(cluster, leader()).hash());
        assertThat(states).extracting(Chronicle.State::hash).containsAll(acknowledged);
        assertThat(cluster.halted()).allSatisfy((peer, cause) -> {
            // The version does not wait for a node that has left. If that returns before its upgrade, it must halt.
            assertThat(cause).hasMessageContaining("start this replica with the newer build");
            assertThat(absentInUpgrade).contains(peer);
        });
        long endMillis = Math.max(
                states.getLast().timeMillis(), cluster.node(leader()).host().wallMillis());
        GroupIdentity identity =
                cluster.replica(leader()).flatMap(Replica::identity).orElseThrow();
        return new PastHistory(identity, states, firstIndex, lastIndex, gap, reported, migrating, endMillis);
    }

    private long firstArchivedSnapshot() {
        String key = archive.copy().keys("/snapshots/").getFirst();
        int name = key.lastIndexOf('/') + 1;
        return Long.parseLong(key.substring(name, key.indexOf('-', name)));
    }

    private void runFaults() {
        Faults faults = FaultSchedule.draw(random, FAULTS, cluster.peers().size(), FAULTY)
                .applyToAll(List.of(cluster));
        simulation.after(Duration.ofMillis(random.nextLong(5_000, 30_000)), this::upgrade);
        for (long end = simulation.now() + FAULTY.toNanos(); simulation.now() < end; ) {
            archive.set(setting.any(List.of(Condition.values())));
            work(Duration.ofMillis(random.nextInt(500, 10_000)), random.nextInt(5) == 0 ? 5_000 : 200);
        }
        faults.stopAndMend();
        archive.set(Condition.HEALTHY);
        faults.injected().keySet().forEach(kind -> setting.count(kind.text()));
        assertThat(simulation.runUntil(faults::areAllMembers, SOON))
                .as(cluster::describe)
                .isTrue();
        work(RECOVERY, 1_000);
        assertThat(setting.query(cluster, leader()).version())
                .as("the version after the upgrade")
                .isEqualTo(version);
    }

    private void upgrade() {
        version++;
        isUpgradedUnarchived = archive.copy().keys("/log/").isEmpty();
        for (int millis = 0; millis < 5_000; millis += 20) {
            simulation.after(Duration.ofMillis(millis), () -> cluster.leader().ifPresent(this::noteAbsent));
        }
        for (SimulatedNode node : cluster.nodes()) {
            simulation.after(Duration.ofMillis(random.nextInt(5_000)), () -> {
                if (node.isUp()) {
                    node.kill();
                    node.restart();
                }
            });
        }
    }

    private void noteAbsent(PeerId leader) {
        Membership members = cluster.status(leader).membership();
        cluster.peers().stream().filter(peer -> !members.contains(peer)).forEach(absentInUpgrade::add);
    }

    /** Commands must go on, the logs must stay bounded, and the operator must learn of the gap. */
    private PastHistory.Gap exceedBacklog() {
        long archived = setting.query(cluster, leader()).index();
        work(LAG_MAX, 1_000);
        archive.set(Condition.DOWN);
        isGapReported = false;
        long unarchived = cluster.status(leader()).commitIndex() + 1;
        for (int i = 0; i < 24; i++) {
            cluster.await(cluster.propose(leader(), Bytes.ofUtf8("large" + " ".repeat(BACKLOG_BYTES / 8))), SOON);
            work(Duration.ofMillis(300), 300);
        }
        cluster.nodes().stream()
                .filter(node -> !cluster.isWitness(node.peer()))
                .forEach(node -> assertThat(
                                node.disk().durable(Setting.GROUP).floor().index())
                        .as("the compacted log of %s", node)
                        .isGreaterThan(unarchived));
        if (random.nextBoolean()) {
            PeerId former = leader();
            cluster.crash(former);
            work(Duration.ofSeconds(3), 300);
            cluster.restart(former);
        }
        archive.set(Condition.HEALTHY);
        work(RECOVERY, 1_000);
        assertThat(isGapReported).as("the advice has named the gap").isTrue();
        return new PastHistory.Gap(archived, setting.query(cluster, leader()).index());
    }

    private void work(Duration length, int pauseMillisMax) {
        for (long end = simulation.now() + length.toNanos(); simulation.now() < end; ) {
            PeerId via = setting.any(cluster.peersWithData());
            for (int left = random.nextInt(8) == 0 ? 4 : 1; left > 0; left--) {
                String command = random.nextInt(20) == 0 ? Chronicle.REJECTED : "v" + random.nextInt(1_000);
                var _ = cluster.propose(via, Bytes.ofUtf8(command)).thenAccept(hash -> acknowledged.add(hash.toUtf8()));
            }
            simulation.run(Duration.ofNanos(
                    Math.min(end - simulation.now(), random.nextLong(1, pauseMillisMax * 1_000_000L))));
            observe();
        }
    }

    private void observe() {
        isGapReported |= advice().contains(" gap ");
        Optional<PeerId> leader = cluster.leader();
        leader.flatMap(cluster::replica).ifPresent(replica -> {
            setting.countIf(lastLeader.isPresent() && !lastLeader.equals(leader), "fail-over");
            lastLeader = leader;
            if (replica.migration()
                    .filter(migration -> migration.rowsDone() > 0)
                    .isPresent()) {
                migrating.add(replica.status().appliedIndex());
            }
        });
    }

    /** Notes what the leader reports as missing before the snapshot from which it has caught up. */
    private void noteGapOfNewLeader() {
        cluster.nodes().forEach(this::noteFetchedSnapshot);
        cluster.leader().filter(fetchedSnapshots::containsKey).ifPresent(leader -> {
            long snapshot = fetchedSnapshots.get(leader);
            NAMED_GAP
                    .matcher(cluster.replica(leader).flatMap(Replica::advice).orElse(""))
                    .results()
                    .map(named -> named.group(1) == null ? 0 : Long.parseLong(named.group(1)))
                    .filter(after -> after < snapshot)
                    .forEach(after -> gapsOfNewLeaders.add(new PastHistory.Gap(after, snapshot)));
        });
    }

    /** A member takes snapshots only of entries that it has applied, so it has fetched any later one. */
    private void noteFetchedSnapshot(SimulatedNode node) {
        if (node.disk().safeLastIndex() == 0) {
            appliedEntries.put(node.peer(), 0L);
        }
        cluster.replica(node.peer()).map(Replica::status).ifPresent(status -> {
            if (status.snapshotIndex() > appliedEntries.getOrDefault(node.peer(), Long.MAX_VALUE)) {
                fetchedSnapshots.put(node.peer(), status.snapshotIndex());
            }
            appliedEntries.merge(node.peer(), Math.max(status.appliedIndex(), status.snapshotIndex()), Math::max);
        });
    }

    private String advice() {
        return cluster.peers().stream()
                .flatMap(peer -> cluster.replica(peer).flatMap(Replica::advice).stream())
                .collect(Collectors.joining("\n"));
    }

    private PeerId leader() {
        return cluster.awaitLeader(SOON);
    }

    @Override
    public void close() {
        simulation.close();
    }
}
