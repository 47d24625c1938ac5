// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.DecidingStateMachine;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.runtime.Node;
import io.consenso.spi.Frame;
import io.consenso.spi.Storage;
import io.consenso.testkit.machine.JournalMachine;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.Undeclared;
import java.io.EOFException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests semi-active replication: the leader decides, all others follow, and the log has only one decision for each
 * command.
 */
class ReplicaDecisionTest extends ReplicaStyleTest<ReplicaDecisionTest.Decider> {
    private static final int SEEDS = Seeds.share(10);

    private final Map<PeerId, List<String>> decided = new HashMap<>();
    private Consumer<Bytes> beforeDecision = _ -> {};
    private int decisionLength;

    /**
     * Stores each command with its decision. The decision names the replica that decided and the number of its
     * decisions so far.
     */
    final class Decider extends Lines implements DecidingStateMachine {
        private final PeerId peer;

        Decider(PeerId peer) {
            this.peer = peer;
        }

        @Override
        public Bytes decide(Bytes command) {
            beforeDecision.accept(command);
            decided(peer).add(command.toUtf8());
            return Bytes.ofUtf8(peer + "#" + decided(peer).size() + "x".repeat(decisionLength));
        }

        @Override
        public Bytes apply(Command command, Bytes decision) {
            add(command.payload().toUtf8() + "=" + decision.toUtf8());
            return decision;
        }
    }

    @Override
    public Decider machine(PeerId peer) {
        return new Decider(peer);
    }

    @Override
    public void forget() {
        decided.clear();
    }

    private List<String> decided(PeerId peer) {
        return decided.computeIfAbsent(peer, _ -> new ArrayList<>());
    }

    @Test
    void aCheckedExceptionOfADecisionRejectsOneCommand() {
        start(3, 1);
        beforeDecision = command -> {
            if (command.toUtf8().startsWith("poison")) {
                Undeclared.raise(new EOFException("ends early"));
            }
        };
        assertOnlyPoisonIsRejected(
                "java.io.EOFException: ends early", reply -> assertThat(reply).contains("#"));
        assertAllAgree();
    }

    @Test
    void theLeaderAloneDecidesOnceForEachCommandAndAllFollow() {
        PeerId leader = start(3, 1);
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            answers.add(send(cluster.peers().get(i % 3), "c" + i));
        }
        List<String> replies = answers.stream().map(this::await).toList();
        List<String> held = assertAllAgree();
        assertThat(held).hasSize(63).allMatch(line -> line.contains("=" + leader + "#"));
        assertThat(replies).hasSize(60).doesNotHaveDuplicates().allMatch(reply -> reply.startsWith(leader + "#"));
        assertThat(decided(leader)).hasSize(63).doesNotHaveDuplicates();
        others(leader).forEach(peer -> assertThat(decided(peer)).isEmpty());
    }

    @Test
    void aDecisionThatIsInTheLogOutlivesTheLeaderThatMadeIt() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            PeerId leader = start(3, seed);
            PeerId asking = others(leader).getFirst();
            cluster.awaitConverged(SOON);
            CompletableFuture<Bytes> answer = send(asking, "x");
            runUntil(() -> decided(leader).contains("x"));
            deafen(leader);
            failWhenItsEntryIsElsewhere(leader);
            assertThat(await(answer)).as("seed %s", seed).isEqualTo(leader + "#4");
            cluster.restart(leader);
            assertThat(assertAllAgree()).containsOnlyOnce("x=" + leader + "#4").hasSize(4);
        }
    }

    @Test
    void aDecisionThatIsLostWithItsLeaderIsMadeAnew() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            PeerId leader = start(3, seed);
            PeerId asking = others(leader).getFirst();
            cluster.awaitConverged(SOON);
            mute(leader);
            CompletableFuture<Bytes> answer = send(asking, "x");
            runUntil(() -> decided(leader).contains("x"));
            cluster.crash(leader);
            simulation.network().heal();
            String reply = await(answer);
            PeerId next = cluster.awaitLeader(SOON);
            assertThat(reply).as("seed %s", seed).startsWith(next + "#");
            cluster.restart(leader);
            assertThat(assertAllAgree()).containsOnlyOnce("x=" + reply).hasSize(4);
        }
    }

    @Test
    void ofTheDecisionsOnACommandThatWasSentAgainTheFirstInTheLogIsApplied() {
        PeerId leader = start(3, 1);
        PeerId asking = others(leader).getFirst();
        List<Frame> forwards = recordForwards(asking);
        assertThat(propose(asking, "x")).isEqualTo(leader + "#4");
        for (int i = 0; i < 3; i++) {
            replay(asking, leader, forwards);
        }
        assertThat(decided(leader).stream().filter("x"::equals)).hasSize(4);
        assertThat(assertAllAgree()).containsOnlyOnce("x=" + leader + "#4").hasSize(4);
    }

    @Test
    void anExceptionInDecideRejectsThatCommandAndNoOther() {
        PeerId leader = start(3, 1);
        beforeDecision = command -> {
            if (command.toUtf8().startsWith("poison")) {
                throw new IllegalStateException("cannot decide");
            }
        };
        assertOnlyPoisonIsRejected(
                "java.lang.IllegalStateException: cannot decide",
                reply -> assertThat(reply).startsWith(leader + "#"));
        assertThat(assertAllAgree()).hasSize(60);
    }

    @Test
    void onlyALeaderWhoseDecisionThrowsAnErrorHaltsAndTheNextLeaderDecides() {
        PeerId leader = start(3, 1);
        PeerId asking = others(leader).getFirst();
        beforeDecision = _ -> {
            beforeDecision = _ -> {};
            throw new AssertionError("cannot decide");
        };
        assertThat(await(send(asking, "x"))).doesNotStartWith(leader + "#");
        assertThat(cluster.halted()).containsOnlyKeys(leader);
        assertThat(cluster.halted().get(leader)).hasMessage("cannot decide");
        runUntil(() -> others(leader).stream().allMatch(peer -> held(peer).size() == 4));
    }

    @Test
    void aReplicaWithAnotherStyleThanTheLeaderHaltsWithThisReason() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            simulation = new Simulation(seed);
            SimulatedCluster<ReplicatedState> mixed = SimulatedCluster.<ReplicatedState>ofEach(
                            simulation,
                            engine(),
                            3,
                            peer -> peer.equals(PeerId.of("n1")) ? new JournalMachine() : new Decider(peer))
                    .start();
            PeerId leader = mixed.awaitLeader(SOON);
            var _ = mixed.propose(leader, Bytes.ofUtf8("x"));
            runUntil(() -> !mixed.halted().isEmpty());
            boolean isActive = leader.equals(PeerId.of("n1"));
            assertThat(mixed.halted().keySet())
                    .as("seed %s, led by %s", seed, leader)
                    .allMatch(peer -> peer.equals(PeerId.of("n1")) != isActive);
            assertThat(mixed.halted().values())
                    .allSatisfy(cause -> assertThat(cause)
                            .hasMessageMatching(
                                    "entry \\d+ was written by (semi-)?active replication, but this replica uses"
                                            + " (semi-)?active replication.*"));
            simulation.close();
        }
    }

    @Test
    void aSnapshotOfAnotherStyleIsRefusedAtTheStart() throws java.io.IOException {
        PeerId leader = start(1, 1);
        checkpoint(leader);
        Storage storage = cluster.node(leader).storage();
        cluster.crash(leader);
        cluster.restart(leader);
        Node node = Node.start(
                cluster.node(leader).transport(),
                _ -> storage,
                cluster.node(leader).host());
        assertThatThrownBy(node.replica("default")
                        .voters(List.of(leader))
                        .engine(engine())
                        .stateMachine(new JournalMachine())::start)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("the snapshot at")
                .hasMessageContaining("was written by semi-active replication");
    }

    @Test
    @Tag("slow")
    void whatADecisionMakesTooLongForOneEntryGoesIntoTheNext() {
        decisionLength = 300_000;
        PeerId leader = start(3, 1);
        PeerId asking = others(leader).getFirst();
        List<CompletableFuture<Bytes>> answers =
                IntStream.range(0, 20).mapToObj(i -> send(asking, "c" + i)).toList();
        long before = cluster.status(leader).commitIndex();
        answers.forEach(this::await);
        assertThat(cluster.status(leader).commitIndex() - before).isBetween(5L, 12L);
        List<String> held = assertAllAgree();
        assertThat(held.subList(3, 23).stream().map(line -> line.replaceAll("=.*", "")))
                .isEqualTo(IntStream.range(0, 20).mapToObj(i -> "c" + i).toList());
    }

    @Test
    void decisionsComeBackFromLogAndSnapshotAsTheyWere() {
        options.trailingEntries(0);
        PeerId leader = start(3, 1);
        PeerId lagging = others(leader).getFirst();
        cluster.crash(lagging);
        propose(leader, "before the snapshot");
        checkpoint(leader);
        propose(leader, "after it");
        List<String> held = held(leader);
        cluster.crash(leader);
        cluster.restart(leader);
        cluster.restart(lagging);
        assertThat(assertAllAgree()).isEqualTo(held).hasSize(5);
        assertThat(ask(lagging)).isEqualTo(String.join(",", held));
        simulation.run(Duration.ofSeconds(1));
        assertThat(held(leader)).isEqualTo(held);
    }
}
