// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.testkit.machine.JournalMachine;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.trace.Trace;
import io.consenso.testkit.trace.TraceEvent;
import io.consenso.testkit.trace.TraceEvent.Kind;
import io.consenso.testkit.trace.TracedEngine;
import io.consenso.tests.runtime.fixture.EngineTest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests the trace of a run with whole replicas. */
class TracedEngineTest extends EngineTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);

    /** Returns the names of messages that every group needs to elect a leader and to order commands. */
    private Set<String> messages() {
        return switch (protocol) {
            case RAFT -> Set.of("RequestPreVote", "RequestVote", "VoteReply", "Append", "AppendAccepted");
            case PAXOS -> Set.of("Poll", "Prepare", "Promise", "Accept", "Accepted");
        };
    }

    @Test
    void everyFrameHasTheNameOfItsMessage() {
        Trace trace = run(Trace.recording());
        Set<String> names = trace.recorded().stream()
                .filter(event -> event.kind() == Kind.SENT)
                .map(event -> (event.text() + " ").substring(0, (event.text() + " ").indexOf(' ')))
                .collect(Collectors.toSet());
        assertThat(names).containsAll(messages()).contains("Forward").doesNotContain("Unknown", "frame");
    }

    @Test
    void rolesAndCommitsAreReported() {
        List<TraceEvent> events = run(Trace.recording()).recorded();
        assertThat(events)
                .anyMatch(event -> event.kind() == Kind.ROLE && event.text().equals("LEADER"));
        assertThat(events)
                .anyMatch(event -> event.kind() == Kind.LEADER && !event.peer().isEmpty());
        assertThat(events.stream()
                        .filter(event -> event.kind() == Kind.COMMITTED)
                        .map(TraceEvent::node))
                .contains("n1", "n2", "n3");
    }

    @Test
    void aRunIsTheSameWhetherItIsWatchedOrNot() {
        assertThat(run(Trace.recording()).hash())
                .isEqualTo(run(Trace.hashOnly()).hash());
    }

    @Test
    void nothingIsWrappedWithoutAListener() {
        EngineFactory<?> factory = engine();
        assertThat(TracedEngine.of(factory, Trace.hashOnly())).isSameAs(factory);
    }

    private Trace run(Trace trace) {
        Simulation simulation = new Simulation(5, trace);
        SimulatedCluster<JournalMachine> cluster = SimulatedCluster.of(
                        simulation, TracedEngine.of(engine(), trace), 3, JournalMachine::new)
                .listener(trace::listener)
                .start();
        PeerId leader = cluster.awaitLeader(LIMIT);
        for (PeerId peer : cluster.peers()) {
            cluster.await(cluster.propose(peer, Bytes.ofLong(peer.hashCode())), LIMIT);
        }
        cluster.crash(leader);
        cluster.awaitLeader(LIMIT);
        cluster.restart(leader);
        cluster.awaitConverged(LIMIT);
        simulation.close();
        return trace;
    }
}
