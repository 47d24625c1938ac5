// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.InvariantViolation;
import io.consenso.engine.Progress;
import io.consenso.engine.Progress.ReadGrant;
import io.consenso.engine.Ready;
import io.consenso.spi.LogView;
import io.consenso.spi.MalformedFrameException;
import io.consenso.testkit.engine.EngineCluster;
import io.consenso.testkit.engine.EngineObserver;
import io.consenso.testkit.engine.EngineReplica;
import io.consenso.testkit.engine.Envelope;
import io.consenso.testkit.engine.MemoryLog;
import io.consenso.testkit.engine.Observers;
import io.consenso.testkit.engine.ProtocolInvariants;
import io.consenso.testkit.engine.RandomSchedule;
import io.consenso.testkit.engine.TestedEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Tests that an {@link io.consenso.engine.Engine} fulfils its contract, whatever its protocol. Extend this class and
 * return the engine; JUnit runs the tests. All tests check {@link io.consenso.testkit.engine.EngineInvariants} and
 * encode and decode every message.
 *
 * <p>The random schedules use the seeds from {@code consenso.seed} (default 1) on, {@code consenso.schedules} (default
 * 40) of them. A failure names its seed.
 *
 * @param <M> the engine's messages
 */
public abstract class EngineContract<M> {
    private static final long SEED = Long.getLong("consenso.seed", 1);
    private static final int SCHEDULES = Integer.getInteger("consenso.schedules", 40);

    /** For subclasses. */
    protected EngineContract() {}

    /** Returns the engine under test. */
    protected abstract TestedEngine<M> engine();

    private EngineFactory<M> factory() {
        return engine().factory();
    }

    private Duration timeout() {
        return engine().timeout();
    }

    private ProtocolInvariants<M> protocol() {
        return engine().protocol();
    }

    private ProtocolInvariants<M> watched(Recorder<M> recorder) {
        ProtocolInvariants<M> both = durable -> Observers.of(List.of(protocol().watching(durable), recorder));
        return both.withQuorum(protocol()::isQuorum);
    }

    private EngineCluster<M> cluster(int size) {
        return new EngineCluster<>(factory(), size, SEED, protocol()).start();
    }

    private EngineCluster<M> ledByFirst(int size) {
        EngineCluster<M> cluster = cluster(size);
        cluster.elect(cluster.n(1));
        cluster.run(timeout().toNanos() / 2);
        return cluster;
    }

    private void runTimeouts(EngineCluster<M> cluster, int count) {
        cluster.run(count * timeout().toNanos());
    }

    // Safety and progress under random events.

    @TestFactory
    Stream<DynamicTest> randomSchedulesAreSafeAndMakeProgress() {
        return IntStream.range(0, SCHEDULES)
                .mapToObj(i -> dynamicTest(
                        "seed " + (SEED + i),
                        () -> schedule(SEED + i, protocol()).run()));
    }

    private RandomSchedule<M> schedule(long seed, ProtocolInvariants<M> watching) {
        return new RandomSchedule<>(seed, engine()::factory, timeout(), watching);
    }

    // Determinism.

    @Test
    void sameInputsGiveTheSameOutputs() {
        for (long seed = SEED; seed < SEED + 5; seed++) {
            assertThat(outputs(seed)).as("seed %d", seed).isNotEmpty().isEqualTo(outputs(seed));
        }
    }

    private List<Ready<M>> outputs(long seed) {
        Recorder<M> recorder = new Recorder<>();
        schedule(seed, watched(recorder)).run();
        return recorder.outputs;
    }

    @Test
    void enginesOfOneFactoryShareNothing() {
        EngineFactory<M> shared = factory();
        EngineCluster<M> first = new EngineCluster<>(shared, 3, SEED, protocol()).start();
        EngineCluster<M> second = new EngineCluster<>(shared, 3, SEED, protocol()).start();
        first.elect(first.n(1));
        assertThat(second.leaders()).isEmpty();
        assertThat(second.n(1).epoch()).isZero();
        second.elect(second.n(1));
        assertThat(second.toString()).isEqualTo(first.toString());
    }

    // Time.

    @Test
    void ticksBeforeTheRequestedTimeDoNothing() {
        EngineCluster<M> cluster = ledByFirst(3);
        for (EngineReplica<M> replica : cluster.replicas()) {
            assertThat(replica.wakeAt()).as("%s", replica).isGreaterThan(replica.now());
            String before = replica.toString();
            long now = cluster.now();
            cluster.now(Math.min(replica.wakeAt(), now + timeout().toNanos() / 2) - 1);
            replica.tick();
            cluster.now(now);
            assertThat(replica).hasToString(before);
            assertThat(cluster.network())
                    .as("sent by %s before the requested time", replica)
                    .isEmpty();
        }
    }

    @Test
    void aReplicaWithoutLeaderStartsAnElection() {
        EngineCluster<M> cluster = cluster(3);
        EngineReplica<M> alone = cluster.n(1);
        assertThat(alone.wakeAt()).isLessThan(Long.MAX_VALUE);
        for (int i = 0; i < 5 && cluster.network().isEmpty(); i++) {
            alone.timeOut();
        }
        assertThat(cluster.network()).extracting(Envelope::from).contains(alone.id());
    }

    // Messages.

    @Test
    void randomBytesAreMalformedFrames() {
        SplittableRandom random = new SplittableRandom(SEED);
        for (int i = 0; i < 2_000; i++) {
            byte[] noise = new byte[random.nextInt(40)];
            random.nextBytes(noise);
            receive(noise);
        }
    }

    @Test
    void damagedMessagesAreMalformedIgnoredOrStopTheReplica() {
        SplittableRandom random = new SplittableRandom(SEED);
        for (M message : messagesOfARun()) {
            for (int i = 0; i < 4; i++) {
                byte[] frame = factory().codec().encode(message).toBytes().toArray();
                for (int flips = 0; flips <= random.nextInt(3) && frame.length > 0; flips++) {
                    frame[random.nextInt(frame.length)] ^= (byte) (1 << random.nextInt(8));
                }
                receive(frame);
            }
        }
    }

    private List<M> messagesOfARun() {
        Recorder<M> recorder = new Recorder<>();
        schedule(SEED, watched(recorder)).run();
        List<M> some = new ArrayList<>();
        for (int i = 0; i < recorder.envelopes.size(); i += 1 + recorder.envelopes.size() / 300) {
            some.add(recorder.envelopes.get(i).message());
        }
        return some;
    }

    /** Receives a frame. A wrong message may violate an invariant; any other exception fails the test. */
    private void receive(byte[] frame) {
        M message;
        try {
            message = factory().codec().decode(Bytes.wrap(frame));
        } catch (MalformedFrameException _) {
            return;
        }
        Membership membership = Membership.of(List.of(PeerId.of("n1"), PeerId.of("n2"), PeerId.of("n3")));
        MemoryLog log = new MemoryLog();
        Engine<M> engine = factory()
                .create(new EngineFactory.Boot(
                        PeerId.of("n1"),
                        membership,
                        Optional.empty(),
                        Optional.empty(),
                        log,
                        new SplittableRandom(SEED),
                        1));
        try {
            engine.tick(2);
            engine.receive(PeerId.of("n2"), message);
            log.apply(engine.poll().persist());
        } catch (InvariantViolation e) {
            assertThat(e.getMessage()).isNotBlank();
        }
    }

    @Test
    void repliesOfPeersThatAreNoMembersDoNotCount() {
        Recorder<M> recorder = new Recorder<>();
        EngineCluster<M> same = new EngineCluster<>(factory(), 3, SEED, watched(recorder)).start();
        same.elect(same.n(1));
        same.n(1).propose("a");
        same.settle();
        EngineCluster<M> cluster = cluster(3);
        cluster.elect(cluster.n(1));
        cluster.isolate(cluster.n(1));
        cluster.n(1).propose("a");
        long before = cluster.n(1).commit();
        List<Envelope<M>> replies = recorder.envelopes.stream()
                .filter(envelope -> envelope.to().equals(cluster.n(1).id()))
                .toList();
        assertThat(replies).isNotEmpty();
        for (Envelope<M> envelope : replies) {
            cluster.n(1).input(engine -> engine.receive(PeerId.of("unknown"), envelope.message()));
        }
        assertThat(cluster.n(1).isLeader()).isTrue();
        assertThat(cluster.n(1).commit()).isEqualTo(before);
    }

    @Test
    void repeatedMessagesAreHarmless() {
        Recorder<M> recorder = new Recorder<>();
        EngineCluster<M> cluster = new EngineCluster<>(factory(), 3, SEED, watched(recorder)).start();
        cluster.elect(cluster.n(1));
        cluster.n(1).propose("a", "b");
        cluster.settle();
        cluster.n(1).crash(0);
        cluster.runUntil(() -> cluster.newestLeader().isPresent());
        cluster.newestLeader().orElseThrow().propose("c");
        cluster.settle();
        cluster.n(1).start();
        for (Envelope<M> envelope : List.copyOf(recorder.envelopes)) {
            cluster.deliverCopy(envelope);
            cluster.settle();
        }
        runTimeouts(cluster, 8);
        cluster.newestLeader().orElseThrow().propose("d");
        runTimeouts(cluster, 1);
        assertThat(cluster.replicas())
                .allSatisfy(replica -> assertThat(replica.appliedPayloads()).containsExactly("a", "b", "c", "d"));
    }

    // Groups of any size.

    @TestFactory
    Stream<DynamicTest> aMajorityCommitsAndLessThanAQuorumDoesNot() {
        return IntStream.rangeClosed(1, 7).mapToObj(size -> dynamicTest(size + " replicas", () -> majorityOf(size)));
    }

    private void majorityOf(int size) {
        EngineCluster<M> cluster = cluster(size);
        cluster.runUntil(() -> !cluster.leaders().isEmpty());
        EngineReplica<M> leader = cluster.leaders().getFirst();
        List<EngineReplica<M>> others =
                cluster.replicas().stream().filter(r -> !r.equals(leader)).toList();
        int spare = (size - 1) / 2;
        others.subList(0, spare).forEach(replica -> replica.crash(0));
        leader.propose("a");
        runTimeouts(cluster, 1);
        assertThat(leader.appliedPayloads()).containsExactly("a");
        if (size > 1) {
            for (int next = spare; isQuorum(cluster); next++) {
                others.get(next).crash(0);
            }
            leader.propose("b");
            runTimeouts(cluster, 3);
            assertThat(leader.appliedPayloads()).containsExactly("a");
            assertThat(leader.role()).isNotEqualTo(Role.LEADER);
        }
    }

    private boolean isQuorum(EngineCluster<M> cluster) {
        return protocol()
                .isQuorum(
                        cluster.membership(),
                        cluster.replicas().stream()
                                .filter(EngineReplica::isUp)
                                .map(EngineReplica::id)
                                .collect(Collectors.toSet()));
    }

    @Test
    void aGroupOfOneWaitsForItsOwnDisk() {
        EngineCluster<M> cluster = cluster(1);
        cluster.runUntil(() -> cluster.n(1).isLeader());
        cluster.disksInstant(false);
        cluster.n(1).propose("a");
        runTimeouts(cluster, 1);
        assertThat(cluster.n(1).appliedPayloads()).isEmpty();
        cluster.n(1).finishWrites();
        assertThat(cluster.n(1).appliedPayloads()).containsExactly("a");
        long readId = cluster.n(1).read();
        assertThat(cluster.n(1).granted()).extracting(ReadGrant::readId).containsExactly(readId);
    }

    // Proposals and reads.

    @Test
    void proposalsAreAppliedInTheirOrder() {
        EngineCluster<M> cluster = ledByFirst(3);
        cluster.n(1).propose("a", "b");
        cluster.n(1).propose("c");
        runTimeouts(cluster, 1);
        assertThat(cluster.n(1).refused()).isEmpty();
        assertThat(cluster.replicas())
                .allSatisfy(replica -> assertThat(replica.appliedPayloads()).containsExactly("a", "b", "c"));
    }

    @Test
    void followersRefuseProposals() {
        EngineCluster<M> cluster = ledByFirst(3);
        List<Long> ids = cluster.n(2).propose("a", "b");
        assertThat(cluster.n(2).refused()).isEqualTo(ids);
        runTimeouts(cluster, 2);
        assertThat(cluster.n(2).refused()).isEqualTo(ids);
        assertThat(cluster.n(1).appliedPayloads()).isEmpty();
    }

    @Test
    void readsAreGrantedOnEveryReplica() {
        EngineCluster<M> cluster = ledByFirst(3);
        cluster.n(1).propose("a");
        cluster.settle();
        for (EngineReplica<M> replica : cluster.replicas()) {
            long readId = replica.read();
            runTimeouts(cluster, 1);
            assertThat(replica.granted())
                    .singleElement()
                    .isEqualTo(new ReadGrant(readId, cluster.n(1).commit()));
            assertThat(replica.readsRefused()).isEmpty();
        }
    }

    /** One follower is down, so the acknowledgement of the other one is needed. Every read sends its own heartbeats. */
    @Test
    void aLostProposalIsRepeatedHoweverOftenReadsCome() {
        EngineCluster<M> cluster = ledByFirst(3);
        cluster.n(3).crash(0);
        cluster.n(1).propose("a");
        cluster.drop(_ -> true);
        for (int i = 0; i < 150; i++) {
            cluster.advance(timeout().toNanos() / 50);
            cluster.tickDue();
            cluster.n(1).read();
            cluster.settle();
        }
        assertThat(cluster.n(1).granted()).hasSize(150);
        assertThat(cluster.n(1).appliedPayloads()).containsExactly("a");
    }

    @Test
    void noReadIsGrantedWithoutAMajority() {
        EngineCluster<M> cluster = ledByFirst(3);
        cluster.n(2).crash(0);
        cluster.n(3).crash(0);
        cluster.n(1).read();
        runTimeouts(cluster, 3);
        cluster.n(1).read();
        runTimeouts(cluster, 3);
        assertThat(cluster.n(1).granted()).isEmpty();
    }

    // Leadership transfer.

    @Test
    void theSuccessorLeadsAtOnceWithTheWholeLog() {
        EngineCluster<M> cluster = ledByFirst(3);
        cluster.n(1).propose("a");
        transfer(cluster, 3);
        cluster.settle();
        assertThat(cluster.leaders()).containsExactly(cluster.n(3));
        cluster.n(3).propose("b");
        runTimeouts(cluster, 1);
        assertThat(cluster.replicas())
                .allSatisfy(replica -> assertThat(replica.appliedPayloads()).containsExactly("a", "b"));
    }

    @Test
    void aLostRequestToTheSuccessorIsRepeated() {
        EngineCluster<M> cluster = ledByFirst(3);
        transfer(cluster, 3);
        cluster.drop(_ -> true);
        cluster.run(timeout().toNanos() / 2);
        assertThat(cluster.leaders()).containsExactly(cluster.n(3));
    }

    @Test
    void aVoterThatDoesNotAnswerIsNoSuccessor() {
        EngineCluster<M> cluster = ledByFirst(3);
        cluster.n(3).crash(0);
        cluster.run(timeout().toNanos() * 6 / 10);
        transfer(cluster, 3);
        assertThat(cluster.n(1).progress().successor()).isEmpty();
        // The other voter alone is no majority.
        cluster.n(1).input(Engine::resign);
        assertThat(cluster.n(1).progress().successor()).isEmpty();
    }

    @Test
    void theLeaderGoesOnIfItsSuccessorFails() {
        EngineCluster<M> cluster = ledByFirst(3);
        long epoch = cluster.n(1).epoch();
        transfer(cluster, 3);
        cluster.n(3).crash(0);
        runTimeouts(cluster, 2);
        assertThat(cluster.n(1).progress().successor()).isEmpty();
        cluster.n(1).propose("a");
        runTimeouts(cluster, 1);
        assertThat(cluster.n(1).appliedPayloads()).containsExactly("a");
        assertThat(cluster.n(1).epoch()).isEqualTo(epoch);
    }

    /** Each read restarts the interval of the heartbeats, but must not delay the end of the transfer. */
    @Test
    void theLeaderGoesOnIfItsSuccessorFailsDuringManyReads() {
        EngineCluster<M> cluster = ledByFirst(3);
        transfer(cluster, 3);
        cluster.n(3).crash(0);
        for (int i = 0; i < 200; i++) {
            cluster.n(1).read();
            cluster.run(timeout().toNanos() / 100);
        }
        assertThat(cluster.n(1).progress().successor()).isEmpty();
    }

    /** The request arrives after the leader has resumed. The voter lacks an entry, so it must not stand for election. */
    @Test
    void aLateRequestToTheSuccessorIsIgnored() {
        EngineCluster<M> cluster = ledByFirst(3);
        long epoch = cluster.n(1).epoch();
        transfer(cluster, 3);
        List<Envelope<M>> late = List.copyOf(cluster.network());
        cluster.cut(cluster.n(1), cluster.n(3));
        cluster.drop(_ -> true);
        runTimeouts(cluster, 2);
        cluster.n(1).propose("a");
        cluster.settle();
        assertThat(late)
                .isNotEmpty()
                .allMatch(envelope -> envelope.to().equals(cluster.n(3).id()));
        cluster.heal();
        runTimeouts(cluster, 1);
        late.forEach(cluster::deliverCopy);
        cluster.settle();
        assertThat(cluster.leaders()).containsExactly(cluster.n(1));
        assertThat(cluster.n(1).epoch()).isEqualTo(epoch);
    }

    @Test
    void theFirstOfTwoTransfersCountsAndProposalsAreRefused() {
        EngineCluster<M> cluster = ledByFirst(3);
        transfer(cluster, 3);
        transfer(cluster, 2);
        cluster.n(1).input(Engine::resign);
        List<Long> ids = cluster.n(1).propose("a");
        assertThat(cluster.n(1).refused()).isEqualTo(ids);
        cluster.settle();
        assertThat(cluster.leaders()).containsExactly(cluster.n(3));
    }

    @Test
    void aLeaderWhoseDiskHangsHandsOverWithoutItsOwnVote() {
        EngineCluster<M> cluster = ledByFirst(3);
        cluster.n(1).diskInstant(false);
        cluster.n(1).propose("a");
        cluster.settle();
        cluster.n(1).input(engine -> engine.blockedByDisk(timeout().toNanos() / 2));
        cluster.settle();
        assertThat(cluster.n(1).isLeader()).isTrue();
        cluster.n(1).input(engine -> engine.blockedByDisk(timeout().toNanos()));
        cluster.settle();
        assertThat(cluster.newestLeader()).isNotEmpty().get().isNotEqualTo(cluster.n(1));
        assertThat(cluster.newestLeader().orElseThrow().appliedPayloads()).containsExactly("a");
    }

    private void transfer(EngineCluster<M> cluster, int to) {
        cluster.n(1).input(engine -> engine.transferLeadership(cluster.n(to).id()));
    }

    // Disks.

    @TestFactory
    Stream<DynamicTest> survivesACrashAfterAnyPrefixOfItsWrites() {
        return IntStream.rangeClosed(0, 6)
                .mapToObj(kept -> dynamicTest(kept + " writes made it", () -> crashAfterWrites(kept)));
    }

    private void crashAfterWrites(int kept) {
        EngineCluster<M> cluster = ledByFirst(3);
        EngineReplica<M> victim = cluster.n(2);
        victim.diskInstant(false);
        for (String payload : List.of("a", "b", "c")) {
            cluster.n(1).propose(payload);
            cluster.settle();
        }
        // The leader crashes, too, so its follower also writes during an election.
        cluster.n(1).crash(9);
        for (int i = 0; i < 20 && victim.writesInFlight() < 6; i++) {
            runTimeouts(cluster, 1);
        }
        assertThat(victim.writesInFlight()).isPositive();
        victim.crash(kept);
        victim.diskInstant(true);
        cluster.replicas().stream().filter(replica -> !replica.isUp()).forEach(EngineReplica::start);
        runTimeouts(cluster, 12);
        cluster.newestLeader().orElseThrow().propose("d");
        runTimeouts(cluster, 1);
        assertThat(victim.appliedPayloads()).containsExactly("a", "b", "c", "d");
    }

    @Test
    void allReplicasMayCrashTogether() {
        EngineCluster<M> cluster = ledByFirst(3);
        cluster.n(1).propose("a");
        cluster.settle();
        cluster.disksInstant(false);
        cluster.n(1).propose("b");
        cluster.settle();
        cluster.replicas().forEach(replica -> replica.crash(0));
        cluster.disksInstant(true);
        cluster.start();
        runTimeouts(cluster, 8);
        cluster.newestLeader().orElseThrow().propose("c");
        runTimeouts(cluster, 1);
        assertThat(cluster.n(2).appliedPayloads()).containsExactly("a", "c");
    }

    // Snapshots.

    @Test
    void theLogIsCompactedAsFarAsAllowed() {
        EngineCluster<M> cluster = ledByFirst(3);
        cluster.n(1).propose("a", "b", "c", "d");
        runTimeouts(cluster, 1);
        EngineReplica<M> replica = cluster.n(2);
        long commit = replica.commit();
        replica.takeSnapshot(commit - 2);
        assertThat(replica.log().floor().index()).isEqualTo(commit - 2);
        assertThat(replica.commit()).isEqualTo(commit);
        replica.crash(0);
        replica.start();
        assertThat(replica.commit()).isEqualTo(commit);
        runTimeouts(cluster, 2);
        assertThat(replica.appliedPayloads()).containsExactly("a", "b", "c", "d");
    }

    @Test
    void aReplicaBehindTheLogFetchesASnapshot() {
        EngineCluster<M> cluster = ledByFirst(3);
        EngineReplica<M> behind = cluster.n(3);
        behind.crash(0);
        cluster.n(1).propose("a", "b");
        runTimeouts(cluster, 1);
        for (EngineReplica<M> replica : List.of(cluster.n(1), cluster.n(2))) {
            replica.takeSnapshot(Long.MAX_VALUE);
        }
        SnapshotMeta meta = cluster.n(1).snapshot().orElseThrow();
        behind.start();
        wait(cluster, behind);
        Progress.Fetch fetch = behind.progress().fetch().orElseThrow();
        assertThat(cluster.replica(fetch.from()).snapshot()).contains(fetch.meta());
        assertThat(fetch.meta().index()).isEqualTo(meta.index());
        behind.install(fetch.meta());
        assertThat(behind.progress().fetch()).isEmpty();
        assertThat(behind.commit()).isGreaterThanOrEqualTo(meta.index());
        assertThat(behind.log().floor().index()).isLessThanOrEqualTo(meta.index());
        cluster.newestLeader().orElseThrow().propose("c");
        runTimeouts(cluster, 2);
        assertThat(behind.appliedPayloads()).containsExactly("a", "b", "c");
    }

    /** Lets time pass and delivers messages until the replica requests a snapshot. */
    private void wait(EngineCluster<M> cluster, EngineReplica<M> behind) {
        for (int i = 0; i < 200 && behind.progress().fetch().isEmpty(); i++) {
            cluster.advance(timeout().toNanos() / 50);
            cluster.tickDue();
            cluster.settle();
        }
    }

    /** Records all messages and all outputs. */
    private static final class Recorder<M> implements EngineObserver<M> {
        final List<Ready<M>> outputs = new ArrayList<>();
        final List<Envelope<M>> envelopes = new ArrayList<>();

        @Override
        public void polled(PeerId self, Ready<M> ready, LogView log) {
            outputs.add(ready);
        }

        @Override
        public void leaves(PeerId from, PeerId to, M message) {
            envelopes.add(new Envelope<>(from, to, message));
        }
    }
}
