// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.runtime.NodeOptions;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.ReplicaLoop;
import io.consenso.testkit.simulation.DiskOptions;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.tests.runtime.fixture.CoreGroup;
import io.consenso.tests.runtime.fixture.HookedMachine;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the end of a short write causes no run of the loop, and that nothing waits for a heartbeat instead. */
class LateWriteReportTest extends ReplicaTest {
    /** Heartbeats are as rare as with a slowed clock, so they do not hide a missing run. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(30);

    /** Enough for a few round trips, and less than the wait for a seal, whose timer also runs the loop. */
    private static final Duration MOMENT = Duration.ofMillis(30);

    private static final Duration LONG = Duration.ofMinutes(5);

    private PeerId leader = PeerId.of("none");

    @Override
    public EngineFactory<?> engine() {
        return protocol.engine(ELECTION_TIMEOUT);
    }

    @Test
    void theRunForTheAnswerReportsAShortWrite() {
        try (CoreGroup group =
                new CoreGroup(1, protocol.engine(Duration.ofSeconds(10)), loop -> List.of(new RunCounter(loop)))) {
            CoreGroup.Member first = group.awaitLeader();
            group.await(first.propose(Bytes.ofUtf8("opens a session")));
            group.simulation().network().options(LinkOptions.reliable().withDelay(MOMENT, Duration.ZERO));

            assertThat(runsUntilWritten(group, 100)).containsOnly(1);
            assertThat(runsUntilWritten(group, 5_000)).containsOnly(2);
        }
    }

    /** Returns the runs of each replica from a command until all have written it. No answer has arrived by then. */
    private static List<Integer> runsUntilWritten(CoreGroup group, int commandBytes) {
        group.simulation().run(MOMENT.multipliedBy(5));
        group.running().forEach(member -> member.task(RunCounter.class).runs = 0);
        var _ = group.leader().orElseThrow().propose(Bytes.ofUtf8("c".repeat(commandBytes)));
        group.simulation().run(MOMENT.plusMillis(10));
        return group.running().stream()
                .map(member -> member.task(RunCounter.class).runs)
                .toList();
    }

    @Test
    void aWriteThatEndsAfterTheAnswerCommitsAtOnce() {
        prepare(2, 1);
        elect();
        node(leader).disk().options(DiskOptions.ssd().withSync(Duration.ofMillis(8), Duration.ofNanos(1)));

        assertServesPromptly();
    }

    @Test
    void aWitnessGetsTheEntryAtOnceWhileTheOtherReplicaIsSilent() {
        prepare(3, 1);
        PeerId witness = cluster.peers().get(2);
        cluster.witnesses(witness);
        elect();
        simulation.network().isolate(others(leader, witness).getFirst());
        var _ = send(leader, "shows that the other replica is late");
        simulation.run(ELECTION_TIMEOUT.multipliedBy(2));

        assertServesPromptly();
    }

    @Test
    void aSoleVoterDoesNotWaitForItsLearner() {
        prepare(2, 1);
        elect();
        PeerId learner = others(leader).getFirst();
        cluster.await(cluster.changeMembership(leader, members -> members.withLearner(learner, "")), LONG);
        deafen(leader);

        assertServesPromptly();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aLeaderWaitsOnlyForItsWriteQuorum(int write) {
        var quorums = PaxosOptions.builder().electionTimeout(ELECTION_TIMEOUT).quorums(4 - write, write);
        prepare(3, 1, Paxos.engine(quorums.build()));
        elect();
        others(leader).stream().skip(write - 1L).forEach(simulation.network()::isolate);

        assertServesPromptly();
    }

    @Test
    void commandsDoNotWaitWhileTheLeaderBecomesTheSoleVoter() {
        prepare(2, 1);
        elect();
        PeerId other = others(leader).getFirst();
        var change = cluster.changeMembership(leader, members -> members.without(other));

        assertServesPromptly();
        assertThat(change).isCompleted();
    }

    @Test
    void aReadAndAHandOverPassAnUnreportedWrite() {
        prepare(3, 1);
        elect();
        PeerId follower = others(leader).getFirst();
        var first = send(leader, "first");
        assertPrompt(ask(follower));
        assertPrompt(first);

        var second = send(leader, "second");
        assertPrompt(cluster.transferLeadership(leader, follower));
        assertPrompt(second);
    }

    @Test
    void aFollowerClosesWithAnUnreportedWrite() {
        prepare(3, 1);
        elect();
        PeerId follower = others(leader).getFirst();
        deafen(leader);
        var _ = send(leader, "unanswered");
        run(10);
        long before = simulation.now();

        node(follower).run(() -> replica(follower).close());

        assertThat(Duration.ofNanos(simulation.now() - before)).isLessThan(MOMENT);
        assertThat(node(follower).disk().durable(GROUP).lastIndex())
                .isEqualTo(log(leader).lastIndex());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 1 << 20})
    void lostAnswersAreNotBlamedOnTheDisk(long unsyncedBytesMax) {
        options.unsyncedBytesMax(unsyncedBytesMax);
        prepare(3, 1);
        elect();
        long epoch = cluster.status(leader).epoch();
        deafen(leader);
        var command = send(leader, "unanswered");
        run(1_100);
        assertThat(replica(leader).holds()).containsExactly("the acknowledgement of a quorum");

        simulation.run(ELECTION_TIMEOUT.dividedBy(8));
        assertThat(cluster.peers()).allMatch(peer -> cluster.status(peer).unsyncedBytes() == 0);

        simulation.network().heal();
        simulation.run(ELECTION_TIMEOUT.multipliedBy(3));
        assertThat(command).isDone();
        assertThat(cluster.status(leader).epoch()).isEqualTo(epoch);
        assertServesPromptly();
    }

    @Test
    void aWrittenEntryDoesNotFillATinyLimitForUnsyncedBytes() {
        options.unsyncedBytesMax(1);
        prepare(3, 1);
        elect();
        PeerId follower = others(leader).getFirst();
        deafen(leader);
        var unused = send(follower, "late");
        run(1_100);
        unused = send(leader, "unanswered");
        run(10);

        assertThat(replica(follower).holds()).containsExactly("an answer of the leader");
    }

    @Test
    void groupsWithoutAnswersLeaveASmallBudgetToAnotherGroup() {
        prepare(3, 1);
        NodeOptions small = NodeOptions.builder().memoryBytesMax(64 << 10).build();
        cluster.nodeOptions(small);
        List<SimulatedCluster<HookedMachine>> stalled = Stream.of("x", "y")
                .map(name -> cluster.furtherGroup(name, engine(), this::machine).nodeOptions(small))
                .toList();
        elect();
        for (SimulatedCluster<HookedMachine> group : stalled) {
            group.await(group.transferLeadership(group.awaitLeader(LONG), leader), LONG);
            group.await(group.propose(leader, Bytes.ofUtf8("opens a session")), SOON);
        }
        run(200);
        simulation
                .network()
                .filter((_, to, group, _) ->
                        to.equals(leader) && !group.equals(GROUP) ? Verdict.DROP : Verdict.DELIVER);
        for (SimulatedCluster<HookedMachine> group : stalled) {
            var _ = group.propose(leader, Bytes.ofUtf8("c".repeat(3_000)));
            run(5);
        }

        assertPrompt(send(leader, "c".repeat(5_000)));
    }

    private void elect() {
        simulation.network().disconnectHints(0);
        leader = cluster.start().awaitLeader(LONG);
        delayMessages(1, 0);
        propose(leader, "opens a session");
        run(200);
    }

    private void assertServesPromptly() {
        for (int i = 0; i < 10; i++) {
            assertPrompt(send(leader, "c"));
        }
    }

    private void assertPrompt(CompletableFuture<?> request) {
        long before = simulation.now();
        cluster.await(request, SOON);
        assertThat(Duration.ofNanos(simulation.now() - before)).isLessThan(MOMENT);
    }

    private static final class RunCounter extends LoopTask {
        int runs;

        RunCounter(ReplicaLoop<?> loop) {
            super(loop);
        }

        @Override
        protected State state() {
            return State.WATCHING;
        }

        @Override
        protected void beforeInputs() {
            runs++;
        }
    }
}
