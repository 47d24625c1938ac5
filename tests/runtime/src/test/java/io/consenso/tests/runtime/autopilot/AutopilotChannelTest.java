// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.runtime.Replica;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.tests.runtime.fixture.HookedMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests a group that has the name of the channel of another group's autopilot. */
class AutopilotChannelTest extends PilotedTest {
    private static final String NAME = "autopilot/" + GROUP;

    private static HookedMachine newMachine() {
        return new HookedMachine(new HookedMachine.Hooks());
    }

    private Replica startAlone(PeerId peer) {
        return cluster.await(
                node(peer).call(() -> {
                    try {
                        return CompletableFuture.completedFuture(replica(peer)
                                .node()
                                .replica(NAME)
                                .engine(engine())
                                .stateMachine(newMachine())
                                .voters(List.of(peer))
                                .start());
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }),
                SOON);
    }

    @Test
    void bothGroupsWorkOnAllNodes() {
        piloted(3, 1, 1, 2, 3);
        SimulatedCluster<HookedMachine> other =
                cluster.furtherGroup(NAME, engine(), _ -> newMachine()).autopilot(this::source, _ -> pilotOptions);

        boot(1, 2, 3);
        awaitVoters(1, 2, 3);

        other.await(other.propose(other.awaitLeader(SOON), Bytes.ofUtf8("first")), SOON);
        assertThat(other.halted()).isEmpty();
    }

    @Test
    void theAutopilotsStillMeetIfOnlyOneNodeHasTheOtherGroup() {
        formed(4, 1, 2, 3);
        Replica alone = startAlone(n(1));

        want(1, 2, 4);
        boot(4);
        awaitVoters(1, 2, 4);

        cluster.await(cluster.closeAutopilot(n(1)), LONG);
        assertThat(alone.health().isReady()).isTrue();
    }

    @Test
    void theGroupOutlivesTheAutopilot() {
        piloted(3, 1, 1, 2, 3);
        SimulatedCluster<HookedMachine> other = cluster.furtherGroup(NAME, engine(), _ -> newMachine());
        boot(1, 2, 3);
        awaitVoters(1, 2, 3);

        cluster.peers().forEach(peer -> cluster.await(cluster.closeAutopilot(peer), LONG));

        other.await(other.propose(other.awaitLeader(SOON), Bytes.ofUtf8("first")), SOON);
    }

    @Test
    void withoutSuchAGroupTheAutopilotsUseTheChannelOfReleasedBuilds() {
        piloted(3, 1, 1, 2, 3);
        Set<String> channels = new TreeSet<>();
        simulation.network().filter((_, _, group, _) -> {
            channels.add(group);
            return Verdict.DELIVER;
        });

        boot(1, 2, 3);
        awaitVoters(1, 2, 3);

        assertThat(channels).containsExactly(NAME, GROUP, "reply/client/autopilot");
    }
}
