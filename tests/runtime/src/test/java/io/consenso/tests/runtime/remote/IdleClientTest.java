// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.spi.Transport;
import io.consenso.testkit.simulation.SimulatedNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdleClientTest extends RemoteTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void followsTheGroupAcrossRestartsAndTwoMoves(boolean wasUsed) {
        prepare(3, 1);
        cluster.voters(_ -> List.of(cluster.peer(1)))
                .joining(others(cluster.peer(1)))
                .transport((_, inner) -> new ForwardingTransport(inner) {
                    @Override
                    public Optional<String> addressOf(PeerId peer) {
                        return Optional.of(peer.value());
                    }
                })
                .start();
        Client client = openKnowingOnly(cluster.peer(1));
        if (wasUsed) {
            cluster.await(node(REMOTE).call(() -> client.query(Bytes.EMPTY)), SOON);
        }
        run(5_000);
        for (int i = 1; i < 3; i++) {
            PeerId old = cluster.peer(i);
            PeerId next = cluster.peer(i + 1);
            cluster.crash(old);
            run(5_000);
            restart(old);
            run(30_000);
            cluster.await(
                    cluster.changeMembership(
                            old, now -> now.withVoter(next, next.value()).without(old)),
                    SOON);
            run(5_000);
            cluster.crash(old);
        }
        assertThat(client.identity().isPresent()).isEqualTo(wasUsed);
        assertThat(cluster.await(node(REMOTE).call(() -> client.propose(Bytes.EMPTY)), SOON)
                        .toLong())
                .isOne();
    }

    @Test
    void registersOnceAndLetsTheGroupSleep() {
        PeerId leader = start(3);
        run(60_000);
        long before = simulation.network().sent(GROUP);
        var _ = openKnowingOnly(leader);
        run(60_000);
        // One question and one answer for each member.
        assertThat(simulation.network().sent(GROUP) - before).isEqualTo(6);
    }

    private Client openKnowingOnly(PeerId first) {
        SimulatedNode process = node(REMOTE);
        process.start();
        run(1);
        Set<PeerId> known = new TreeSet<>(Set.of(first));
        Transport transport = new ForwardingTransport(process.transport()) {
            @Override
            public Set<PeerId> peers() {
                return known;
            }

            @Override
            public void connect(PeerId peer, String address) {
                known.add(peer);
            }
        };
        return cluster.await(
                process.call(
                        () -> CompletableFuture.completedFuture(Client.open(transport, GROUP, limits, process.host()))),
                SOON);
    }
}
