// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.machine.JournalMachine;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests nodes on which more groups are awake than run at full speed. */
class ManyGroupsTest extends EngineTest {
    private static final List<PeerId> PEERS = List.of(PeerId.of("n1"), PeerId.of("n2"), PeerId.of("n3"));
    private static final PeerId FIRST = PEERS.get(0);

    private final Simulation simulation = new Simulation(1);
    private final Map<PeerId, Node> nodes = new LinkedHashMap<>();
    private final List<Map<PeerId, Replica>> groups = new ArrayList<>();
    private final ReplicaOptions.Builder options = ReplicaOptions.builder()
            .groupsAtFullSpeed(2)
            .sleepAfter(Duration.ofDays(1))
            .preferredLeaders(List.of(FIRST));

    @AfterEach
    void closeSimulation() {
        simulation.close();
    }

    @Test
    void moreGroupsDoNotSendMoreHeartbeats() {
        start(2, PEERS);
        long ofFew = framesInTenSeconds();

        start(30, PEERS);

        assertThat(framesInTenSeconds()).isBetween(ofFew * 3 / 4, ofFew * 5 / 4);
    }

    @Test
    void followersWithFewGroupsKeepALeaderWithMany() {
        start(1, PEERS);
        Replica leader = replica(0, FIRST);
        long epoch = leader.status().epoch();
        long atFullSpeed = framesInTenSeconds();

        start(100, List.of(FIRST));

        assertThat(framesInTenSeconds()).isLessThan(atFullSpeed / 20);
        assertThat(leader.status().role()).isEqualTo(Role.LEADER);
        assertThat(leader.status().epoch()).isEqualTo(epoch);
    }

    @Test
    void allGroupsServeSoonAfterTheirLeaderWasKilled() {
        start(32, PEERS);

        simulation.node(FIRST).kill();
        PeerId other = PEERS.get(1);
        List<CompletableFuture<Bytes>> replies = IntStream.range(0, groups.size())
                .mapToObj(group ->
                        simulation.node(other).call(() -> replica(group, other).propose(Bytes.ofUtf8("a"))))
                .toList();
        simulation.run(Duration.ofSeconds(3));

        assertThat(replies).allSatisfy(reply -> assertThat(reply).isCompleted());
    }

    @Test
    void groupsThatSleepOrAreClosedDoNotSlowTheOthersDown() {
        start(1, PEERS);
        long alone = framesInTenSeconds();
        start(8, List.of(FIRST));
        options.sleepAfter(Duration.ofSeconds(1));
        start(8, PEERS);

        simulation
                .node(FIRST)
                .run(() -> IntStream.rangeClosed(1, 8)
                        .forEach(group -> replica(group, FIRST).close()));
        simulation.run(Duration.ofSeconds(2));

        assertThat(framesInTenSeconds()).isBetween(alone - 4, alone + 4);
    }

    private long framesInTenSeconds() {
        long before = simulation.network().sent();
        simulation.run(Duration.ofSeconds(10));
        return simulation.network().sent() - before;
    }

    private Replica replica(int group, PeerId peer) {
        return Objects.requireNonNull(groups.get(group).get(peer));
    }

    private void start(int count, List<PeerId> voters) {
        for (int i = 0; i < count; i++) {
            Map<PeerId, Replica> group = new LinkedHashMap<>();
            voters.forEach(peer -> simulation.node(peer).run(() -> group.put(peer, start(peer, voters))));
            groups.add(group);
        }
        simulation.run(Duration.ofSeconds(30));
    }

    private Replica start(PeerId peer, List<PeerId> voters) {
        SimulatedNode process = simulation.node(peer);
        try {
            if (!nodes.containsKey(peer)) {
                nodes.put(peer, Node.start(process.transport(), self -> process.storage(), process.host()));
            }
            return nodes.get(peer)
                    .replica("g" + groups.size())
                    .voters(voters)
                    .engine(engine())
                    .stateMachine(new JournalMachine())
                    .options(options.build())
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
