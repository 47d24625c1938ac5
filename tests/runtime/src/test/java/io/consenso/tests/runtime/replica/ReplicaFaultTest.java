// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.replica;

import static io.consenso.runtime.internal.wire.Envelope.Kind.ENGINE;
import static io.consenso.runtime.internal.wire.Envelope.Kind.FORWARD;
import static io.consenso.runtime.internal.wire.Envelope.Kind.HELLO_CONFIRMED;
import static io.consenso.runtime.internal.wire.Envelope.Kind.SNAPSHOT_CHUNK;
import static io.consenso.runtime.internal.wire.Envelope.Kind.SNAPSHOT_REQUEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.Status;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.InvariantViolation;
import io.consenso.runtime.ReplicaListener;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Format;
import io.consenso.spi.Frame;
import io.consenso.testkit.engine.ForwardingEngine;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Tests replicas after errors. A broken replica must halt, report the reason and fail its pending calls, and the others
 * must continue.
 */
class ReplicaFaultTest extends ReplicaTest {
    @Test
    void s59_anExceptionOfTheStateMachineIsTheReplyToOneCommandOnEveryReplica() {
        PeerId leader = start(3);
        cluster.peers()
                .forEach(peer -> hooks(peer).apply = command -> {
                    if (command.payload().toUtf8().equals("poison")) {
                        throw new NumberFormatException("no number");
                    }
                });
        for (PeerId peer : cluster.peers()) {
            List<CompletableFuture<Bytes>> answers =
                    List.of(send(peer, "before " + peer), send(peer, "poison"), send(peer, "after " + peer));
            assertThat(failureOf(answers.get(1)))
                    .isInstanceOf(ConsensusException.Rejected.class)
                    .hasMessage("java.lang.NumberFormatException: no number");
            cluster.await(answers.get(0), SOON);
            cluster.await(answers.get(2), SOON);
        }
        cluster.peers().forEach(cluster::crash);
        cluster.peers().forEach(cluster::restart);
        propose(cluster.awaitLeader(SOON), "last");
        assertAllAgree();
        assertThat(texts(leader)).hasSize(7).doesNotContain("poison");
    }

    @Test
    void aRejectionIsKnownFromASnapshotToo() {
        options.trailingEntries(0);
        PeerId leader = start(3);
        PeerId proposer = others(leader).getFirst();
        propose(proposer, "first");
        cluster.peers()
                .forEach(peer -> hooks(peer).apply = command -> {
                    if (command.payload().toUtf8().equals("poison")) {
                        throw new ConsensusException.Rejected("not today");
                    }
                });
        deafen(proposer);
        List<CompletableFuture<Bytes>> answers = List.of(send(proposer, "poison"), send(proposer, "second"));
        runUntil(() -> texts(leader).contains("second"));
        checkpoint(leader);
        simulation.network().heal();
        assertThat(failureOf(answers.get(0)))
                .isInstanceOf(ConsensusException.Rejected.class)
                .hasMessage("not today");
        assertThat(cluster.await(answers.get(1), SOON).toLong()).isEqualTo(2);
        assertThat(hooks(proposer).restores).isEqualTo(1);
        assertAllAgree();
    }

    @Test
    void r29_onlyAReplicaWhoseStateMachineThrowsAnErrorHaltsAndItsRequestsFail() {
        for (boolean onLeader : new boolean[] {true, false}) {
            PeerId leader = start(3);
            PeerId broken = onLeader ? leader : others(leader).getFirst();
            proposeMany(broken, 5, "a");
            hooks(broken).apply = _ -> {
                throw new AssertionError("a bug in the application");
            };
            List<CompletableFuture<?>> pending = new ArrayList<>();
            pending.add(send(broken, "poison"));
            pending.add(ask(broken));
            pending.add(send(broken, "behind it"));
            pending.add(cluster.checkpoint(broken));
            simulation.runUntil(() -> cluster.halted().containsKey(broken), SOON);
            run(50);
            assertThat(cluster.halted()).containsOnlyKeys(broken);
            assertThat(pending).allMatch(CompletableFuture::isDone);
            assertThat(failureOf(pending.getFirst())).isInstanceOf(ConsensusException.OutcomeUnknown.class);
            assertThat(failureOf(pending.get(2)))
                    .isInstanceOf(ConsensusException.class)
                    .hasMessageContaining("a bug in the application");
            assertHalted(broken, "a bug in the application");
            PeerId other = others(broken).getFirst();
            long position = propose(other, "goes on");
            assertThat(position).isBetween(6L, 8L);
            assertThat(texts(broken)).hasSize(5);
        }
    }

    @Test
    void afterABrokenInvariantTheEngineIsNeverCalledAgain() {
        int broken = 0;
        for (long seed = 1; seed <= Seeds.share(30); seed++) {
            List<Fragile<?>> engines = new ArrayList<>();
            prepare(3, seed, fragile(engine(), engines));
            cluster.start();
            PeerId leader = cluster.awaitLeader(SOON);
            for (int i = 0; i < 50; i++) {
                cluster.peers().forEach(peer -> {
                    var _ = send(peer, "c");
                    var _ = ask(peer);
                });
                if (i == 20) {
                    engines.forEach(engine -> engine.breakSoon(leader));
                }
                simulation.run(Duration.ofNanos(150_000));
            }
            run(500);
            assertThat(engines).as("seed %s", seed).allMatch(engine -> engine.callsAfterwards == 0);
            broken += (int) engines.stream().filter(engine -> engine.isBroken).count();
            assertThat(cluster.halted().values()).allMatch(cause -> cause instanceof InvariantViolation);
        }
        assertThat(broken).isPositive();
    }

    /** Source: Rebello et al., Can Applications Recover from fsync Failures?, 2020. */
    @Test
    void s50_aFailedWriteOfTheLogHaltsTheReplicaAndIsNotTriedAgain() {
        for (boolean onLeader : new boolean[] {true, false}) {
            PeerId leader = start(3);
            PeerId broken = onLeader ? leader : others(leader).getFirst();
            proposeMany(broken, 10, "a");
            node(broken).disk().failNextWrite(new IOException("EIO"));
            CompletableFuture<Bytes> answer = send(broken, "b");
            runUntil(() -> cluster.halted().containsKey(broken));
            run(10);
            assertHalted(broken, "EIO");
            assertThat(answer.isDone()).isTrue();
            if (answer.isCompletedExceptionally()) {
                assertThat(failureOf(answer)).isInstanceOf(ConsensusException.OutcomeUnknown.class);
            }
            PeerId other = others(broken).getFirst();
            propose(other, "goes on");
            node(broken).crash();
            restart(broken);
            cluster.awaitConverged(SOON);
            assertThat(texts(broken)).doesNotHaveDuplicates().contains("a9", "goes on");
            assertThat(texts(broken)).isEqualTo(texts(other));
        }
    }

    @Test
    void s51_aFullDiskHaltsTheReplicaAndARestartWithRoomBringsItBack() {
        for (boolean onLeader : new boolean[] {true, false}) {
            PeerId leader = start(3);
            PeerId full = onLeader ? leader : others(leader).getFirst();
            proposeMany(full, 10, "a");
            node(full).disk().full(true);
            var _ = send(full, "b");
            runUntil(() -> cluster.halted().containsKey(full));
            run(10);
            assertHalted(full, "no space left");
            propose(others(full).getFirst(), "goes on");
            node(full).disk().full(false);
            node(full).kill();
            restart(full);
            cluster.awaitConverged(SOON);
            assertThat(texts(full)).doesNotHaveDuplicates().contains("a9", "goes on");
        }
    }

    @Test
    void s54_nothingAcknowledgedIsLostWhenAllLoseTheirPowerAtOnce() {
        for (long seed = 1; seed <= Seeds.share(30); seed++) {
            PeerId leader = start(3, seed);
            List<String> acknowledged = new ArrayList<>();
            for (int i = 0; i < 60; i++) {
                String text = "c" + i;
                var _ = send(cluster.peers().get(i % 3), text).thenAccept(_ -> acknowledged.add(text));
                simulation.run(Duration.ofNanos(200_000));
            }
            cluster.peers().forEach(cluster::crash);
            cluster.peers().forEach(this::restart);
            propose(leader, "last");
            assertAllAgree();
            assertThat(texts(leader))
                    .as("seed %s", seed)
                    .containsAll(acknowledged)
                    .doesNotHaveDuplicates();
            assertThat(acknowledged).isNotEmpty();
        }
    }

    /** Source: Chandra, Griesemer and Redstone, Paxos Made Live, 2007. */
    @Test
    void s41_aReplicaThatRestartsWithAnEmptyDiskWaitsAndItsVotesDoNotCount() {
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            PeerId leader = start(3, seed);
            PeerId wiped = others(leader).getFirst();
            PeerId other = others(leader, wiped).getFirst();
            proposeMany(leader, 5, "a");
            cluster.awaitConverged(SOON);
            cluster.crash(other);
            propose(leader, "on the leader and the one that is wiped");
            cluster.crash(wiped);
            cluster.crash(leader);
            node(wiped).disk().wipe();
            // If its votes counted, these two would elect a leader without the last command.
            restart(other);
            restart(wiped);
            run(5_000);
            assertThat(cluster.leader()).isEmpty();
            assertThat(cluster.halted()).isEmpty();
            restart(leader);
            propose(other, "last");
            assertThat(texts(other)).hasSize(7).contains("on the leader and the one that is wiped");
            run(10_000);
            assertThat(log(wiped).lastIndex()).isZero();
        }
    }

    @Test
    void s41_aLeaderDoesNotUseItsKnowledgeOfALostDiskForTheNewOne() {
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            PeerId leader = start(3, seed);
            PeerId wiped = others(leader).getFirst();
            proposeMany(leader, 5, "a");
            cluster.awaitConverged(SOON);
            cluster.crash(wiped);
            node(wiped).disk().wipe();
            restart(wiped);
            run(3_000);
            assertThat(cluster.halted()).isEmpty();
            assertThat(log(wiped).lastIndex()).isZero();
            propose(leader, "the others go on");
        }
    }

    /** Source: Alagappan et al., Protocol-Aware Recovery for Consensus-Based Storage, 2018. */
    @Test
    void s49_aReplicaWithADamagedVoteRecordDoesNotStartAndTheOthersContinue() {
        for (long seed = 1; seed <= Seeds.share(5); seed++) {
            PeerId leader = start(3, seed);
            PeerId damaged = others(leader).getFirst();
            propose(leader, "a");
            cluster.awaitConverged(SOON);
            cluster.crash(damaged);
            node(damaged).disk().damageHardState(GROUP);
            restart(damaged);
            assertThat(cluster.halted()).as("seed %s", seed).containsOnlyKeys(damaged);
            assertThat(cluster.halted().get(damaged)).hasMessageContaining("hard state");
            propose(leader, "b");
            assertThat(texts(leader)).containsExactly("a", "b");
        }
    }

    /**
     * The links of one node after the other are blocked, and released in a different order. The delayed messages then
     * arrive late and all at once. Source: the swizzle-clogging of FoundationDB.
     */
    @Test
    void s55_nodesThatAreCloggedOneAfterTheOtherComeBackAndLoseNothing() {
        for (int order = 0; order < Seeds.share(10); order++) {
            PeerId leader = start(5, 1 + order);
            FaultSchedule.parse("0s swizzle n1+n2+n3+n4+n5 4s =" + order).applyTo(cluster);
            for (int i = 0; i < 40; i++) {
                var _ = send(leader, "a" + i);
                run(100);
            }
            propose(leader, "last");
            assertAllAgree();
        }
    }

    @Test
    void s67_aReplicaOnTheDiskOfAnotherDoesNotStart() {
        PeerId leader = start(3);
        PeerId one = others(leader).get(0);
        PeerId two = others(leader).get(1);
        propose(leader, "a");
        cluster.awaitConverged(SOON);
        cluster.crash(one);
        cluster.crash(two);
        node(one).disk().swapWith(node(two).disk());
        restart(one);
        restart(two);
        assertThat(cluster.halted()).containsOnlyKeys(one, two);
        assertThat(cluster.halted().get(one)).hasMessageContaining(two.value());
    }

    /** If the answers are lost, two new replicas must not exchange greetings without end. */
    @Test
    void lostAnswersToHellosAreRequestedWithoutABurst() {
        prepare(3, 1);
        simulation.network().options(LinkOptions.reliable().withInOrder(false).withDuplication(0.5));
        simulation.network().filter((_, _, _, frame) -> HELLO_CONFIRMED.isOf(frame) ? Verdict.DROP : Verdict.DELIVER);
        cluster.start();
        run(5_000);
        assertThat(simulation.network().sent()).isLessThan(1_000);
        simulation.network().unfilter();
        cluster.awaitLeader(SOON);
        propose(cluster.peers().getFirst(), "a");
        assertAllAgree();
    }

    /**
     * Frames may arrive late and in a different order. Messages for the lost disk depend on what that disk had stored.
     */
    @Test
    void s41_whatWasOnItsWayToALostDiskDoesNotReachTheNewOne() {
        LinkOptions slow = LinkOptions.reliable().withInOrder(false).withDelay(Duration.ofSeconds(2), Duration.ZERO);
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            PeerId leader = start(3, seed);
            PeerId replaced = others(leader).getFirst();
            simulation.network().options(LinkOptions.reliable().withInOrder(false));
            proposeMany(leader, 5, "a");
            cluster.awaitConverged(SOON);
            simulation.network().options(leader, replaced, slow);
            // The leader sends heartbeats with the commit index for the old disk.
            run(300);
            simulation
                    .network()
                    .options(leader, replaced, LinkOptions.reliable().withInOrder(false));
            cluster.replaceDisk(replaced);
            // The new disk is accepted, and receives nothing else before these heartbeats arrive.
            dropWhere(ENGINE::isOf, leader);
            run(3_000);
            assertThat(cluster.halted()).as("seed %s", seed).isEmpty();
            simulation.network().unfilter();
            propose(replaced, "from the replaced one");
            assertAllAgree();
        }
    }

    @Test
    void s41_aReplacedDiskRejoinsWhenItsOperatorAllowsIt() {
        for (int trailing : new int[] {0, 1_000}) {
            options.trailingEntries(trailing);
            for (long seed = 1; seed <= Seeds.share(10); seed++) {
                PeerId leader = start(3, seed);
                PeerId replaced = others(leader).getFirst();
                proposeMany(leader, 10, "a");
                cluster.awaitConverged(SOON);
                others(replaced).forEach(this::checkpoint);
                cluster.replaceDisk(replaced);
                run(1);
                cluster.awaitConverged(SOON);
                propose(replaced, "from the replaced one");
                assertAllAgree();
                // From now on the members know its new disk, also after restarts.
                for (PeerId peer : cluster.peers()) {
                    cluster.crash(peer);
                    restart(peer);
                    cluster.awaitLeader(SOON);
                }
                propose(replaced, "again");
                assertAllAgree();
                cluster.crash(others(leader, replaced).getFirst());
                propose(replaced, "it counts");
            }
        }
    }

    @Test
    void s68_framesThatMakeNoSenseAreCountedAndHarmless() {
        PeerId leader = start(3);
        PeerId from = others(leader).getFirst();
        PeerId to = others(leader, from).getFirst();
        propose(leader, "a");
        long storage = node(from).storage().storageId();
        List<byte[]> contents = List.of(
                new byte[0],
                new byte[] {(byte) 0x80},
                new byte[] {(byte) 0xff, (byte) 0xff, (byte) 0xff, (byte) 0xff, (byte) 0xff, 0x01},
                new byte[] {5, 1, 2},
                new byte[] {3, (byte) 0xff, (byte) 0xff, (byte) 0xff});
        for (PeerId victim : List.of(leader, to)) {
            long before = cluster.status(victim).framesDropped();
            node(from).run(() -> {
                node(from).transport().send(GROUP, victim, Frame.of(Bytes.EMPTY));
                node(from).transport().send(GROUP, victim, Frame.of(Bytes.ofUtf8("short")));
                node(from).transport().send(GROUP, victim, frame((byte) 99, storage, new byte[] {0}));
                for (byte kind = 1; kind <= 5; kind++) {
                    for (byte[] content : contents) {
                        node(from).transport().send(GROUP, victim, frame(kind, storage, content));
                    }
                }
            });
            run(50);
            assertThat(cluster.status(victim).framesDropped() - before).isEqualTo(3 + 5 * contents.size());
        }
        propose(from, "b");
        assertAllAgree();
    }

    /**
     * A block that cannot be split into commands would halt each replica that applies it, and again after each restart.
     */
    @Test
    void s68_aForwardedBlockThatCannotBeReadNeverReachesTheLog() {
        PeerId leader = start(3);
        PeerId from = others(leader).getFirst();
        propose(from, "a");
        long storage = node(from).storage().storageId();
        // The block has session 1, first sequence 2, and a command whose length exceeds the frame.
        byte[] header = {6, 0x08, 1, 0x10, 2, 0x18, 2};
        for (byte[] commands :
                List.of(new byte[] {50, 1}, new byte[] {(byte) 0x80}, new byte[] {-1, -1, -1, -1, -1, 1})) {
            byte[] content = Arrays.copyOf(header, header.length + commands.length);
            System.arraycopy(commands, 0, content, header.length, commands.length);
            long before = cluster.status(leader).framesDropped();
            node(from).run(() -> node(from).transport().send(GROUP, leader, frame(FORWARD.code(), storage, content)));
            run(50);
            assertThat(cluster.halted()).isEmpty();
            assertThat(cluster.status(leader).framesDropped()).isEqualTo(before + 1);
        }
        propose(from, "b");
        assertAllAgree();
        assertThat(texts(leader)).containsExactly("a", "b");
    }

    @Test
    void aListenerThatThrowsHasNoEffectOnOthers() {
        prepare(3, 1);
        cluster.listener(_ -> new ReplicaListener() {
            @Override
            public void onRole(Role role, long epoch) {
                throw new IllegalStateException("role");
            }

            @Override
            public void onLeader(Optional<PeerId> leader, long epoch) {
                throw new IllegalStateException("leader");
            }

            @Override
            public void onSnapshot(SnapshotMeta snapshot, boolean installed) {
                throw new IllegalStateException("snapshot");
            }
        });
        cluster.start();
        PeerId leader = cluster.awaitLeader(SOON);
        propose(leader, "a");
        checkpoint(leader);
        run(10);
        assertThat(cluster.status(leader).snapshotIndex()).isPositive();
        propose(leader, "b");
        assertAllAgree();
    }

    @Test
    void listenersHearOfRolesLeadersSnapshotsAndTheEnd() {
        options.trailingEntries(0);
        prepare(3, 1);
        List<String> heard = new ArrayList<>();
        cluster.listener(peer -> new ReplicaListener() {
            @Override
            public void onRole(Role role, long epoch) {
                heard.add(peer + " is " + role);
            }

            @Override
            public void onLeader(Optional<PeerId> leader, long epoch) {
                heard.add(peer + " follows " + leader.map(PeerId::value).orElse("no leader"));
            }

            @Override
            public void onSnapshot(SnapshotMeta snapshot, boolean installed) {
                heard.add(peer + (installed ? " installed " : " took ") + snapshot.index());
            }

            @Override
            public void onHalted(Throwable cause) {
                heard.add(peer + " halted: " + cause.getMessage());
            }
        });
        cluster.start();
        PeerId leader = cluster.awaitLeader(SOON);
        PeerId behind = others(leader).getFirst();
        PeerId broken = others(leader, behind).getFirst();
        propose(leader, "a");
        cluster.awaitConverged(SOON);
        assertThat(heard).contains(leader + " is LEADER");
        cluster.peers().forEach(peer -> assertThat(heard).contains(peer + " follows " + leader));
        simulation.network().isolate(behind);
        propose(leader, "b");
        SnapshotMeta meta = checkpoint(leader);
        run(10);
        assertThat(heard).contains(leader + " took " + meta.index());
        simulation.network().heal();
        cluster.awaitConverged(SOON);
        run(10);
        assertThat(heard).contains(behind + " installed " + meta.index());
        hooks(broken).apply = _ -> {
            throw new AssertionError("boom");
        };
        propose(leader, "c");
        run(500);
        assertThat(heard).containsOnlyOnce(broken + " halted: boom");
        heard.clear();
        cluster.crash(leader);
        run(10_000);
        assertThat(heard).contains(behind + " follows no leader").doesNotContain(broken + " follows no leader");
    }

    @Test
    void aHaltedReplicaSendsNothing() {
        options.trailingEntries(0).snapshotChunkBytes(100);
        PeerId leader = start(3);
        PeerId halted = others(leader).getFirst();
        propose(leader, "a");
        cluster.awaitConverged(SOON);
        simulation.network().isolate(halted);
        proposeMany(leader, 50, "b");
        checkpoint(leader);
        simulation.network().heal();
        List<Bytes> requests = new ArrayList<>();
        simulation.network().filter((from, to, _, frame) -> {
            if (from.equals(halted)) {
                requests.add(frame);
            }
            // No part of the snapshot arrives, so the replica would continue to request it.
            return to.equals(halted) && SNAPSHOT_CHUNK.isOf(frame) ? Verdict.DROP : Verdict.DELIVER;
        });
        runUntil(() -> requests.stream().anyMatch(SNAPSHOT_REQUEST::isOf));
        node(halted).disk().failNextWrite(new IOException("halts when it votes"));
        cluster.crash(leader);
        runUntil(() -> cluster.halted().containsKey(halted));
        run(10);
        requests.clear();
        run(5_000);
        assertThat(requests).isEmpty();
    }

    @Test
    void aRottenEntryIsNamedAndStopsTheReplicaInsteadOfBeingSkipped() {
        options.cacheBytes(1);
        PeerId leader = start(3);
        PeerId rotten = others(leader).getFirst();
        proposeMany(leader, 10, "a");
        cluster.awaitConverged(SOON);
        cluster.crash(rotten);
        node(rotten).disk().damageEntry(GROUP, 5);
        restart(rotten);
        run(5_000);
        assertThat(cluster.halted()).containsOnlyKeys(rotten);
        assertThat(cluster.halted().get(rotten)).hasMessageContaining("5");
        propose(leader, "goes on");
    }

    @Test
    void aReplicaStopsThoughThereIsNoMemoryToReportItsFault() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        hooks(follower).apply = _ -> {
            throw new Error() {
                private static final long serialVersionUID = 1;

                @Override
                public String getMessage() {
                    throw new OutOfMemoryError("expected by the test");
                }
            };
        };
        propose(leader, "fails on the follower");
        run(100);
        long last = log(follower).lastIndex();

        propose(leader, "later");
        run(100);

        assertThat(cluster.isHalted(follower)).isTrue();
        assertThat(log(follower).lastIndex()).isEqualTo(last);
    }

    private void assertHalted(PeerId peer, String why) {
        Status status = cluster.status(peer);
        assertThat(status.fault()).hasValueSatisfying(fault -> assertThat(fault).hasMessageContaining(why));
        assertThat(status.role()).isEqualTo(Role.FOLLOWER);
        assertThat(status.leader()).isEmpty();
        assertThat(status.pending()).isZero();
        List<Throwable> late = assertRefusesCalls(peer);
        assertThat(late.getFirst())
                .hasMessageContaining(why)
                .hasCause(status.fault().orElseThrow());
        assertThat(late.get(2)).hasMessageContaining(why);
    }

    private static Frame frame(byte kind, long storage, byte[] content) {
        byte[] prefix = Envelope.prefix(FORWARD, storage, Envelope.ANY_STORAGE, Format.FLOOR)
                .toArray();
        prefix[0] = kind;
        return Frame.of(Bytes.wrap(prefix), Bytes.wrap(content));
    }

    private static <M> EngineFactory<M> fragile(EngineFactory<M> factory, List<Fragile<?>> made) {
        return ForwardingEngine.around(factory, (boot, engine) -> {
            Fragile<M> fragile = new Fragile<>(boot.self(), engine);
            made.add(fragile);
            return fragile;
        });
    }

    /** An engine that breaks an invariant on request, and counts later calls. */
    private static final class Fragile<M> extends ForwardingEngine<M> {
        private final PeerId self;
        private int receiptsLeft = Integer.MAX_VALUE;
        private boolean isBroken;
        private int callsAfterwards;

        Fragile(PeerId self, Engine<M> engine) {
            super(engine);
            this.self = self;
        }

        void breakSoon(PeerId peer) {
            if (peer.equals(self)) {
                receiptsLeft = 7;
            }
        }

        @Override
        protected Engine<M> inner() {
            if (isBroken) {
                callsAfterwards++;
            }
            return super.inner();
        }

        @Override
        public void receive(PeerId from, M message) {
            super.receive(from, message);
            if (--receiptsLeft <= 0 && !isBroken) {
                isBroken = true;
                throw new InvariantViolation("broken on purpose");
            }
        }
    }
}
