// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.client.Client;
import io.consenso.internal.calls.LibraryCalls;
import io.consenso.runtime.Replica;
import io.consenso.spi.Host;
import io.consenso.testkit.simulation.ForwardingHost;
import io.consenso.testkit.simulation.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests the requests that a lane submits for virtual threads. The host says when the caller is one. */
class VirtualCallerTest extends RemoteTest {
    private final List<CompletableFuture<Bytes>> futures = new ArrayList<>();
    private boolean isVirtual;

    private Host virtualizing(Host host) {
        return new ForwardingHost(host) {
            @Override
            public boolean isCallerVirtual() {
                return isVirtual;
            }
        };
    }

    private PeerId startOne() {
        prepare(1, 1);
        cluster.host((_, host) -> virtualizing(host)).start();
        return cluster.awaitLeader(SOON);
    }

    private Client open() {
        SimulatedNode process = node(REMOTE);
        process.start();
        run(1);
        return cluster.await(
                process.call(() -> CompletableFuture.completedFuture(
                        Client.open(process.transport(), GROUP, limits, virtualizing(process.host())))),
                SOON);
    }

    private void virtually(int count, Supplier<CompletableFuture<Bytes>> call) {
        isVirtual = true;
        for (int i = 0; i < count; i++) {
            futures.add(call.get());
        }
        isVirtual = false;
    }

    private List<Long> replies() {
        return futures.stream()
                .map(reply -> cluster.await(reply, SOON).toLong())
                .toList();
    }

    private void proposeOnBothKinds(PeerId peer, Function<Bytes, CompletableFuture<Bytes>> propose) {
        node(peer).run(() -> {
            virtually(2, () -> propose.apply(Bytes.EMPTY));
            futures.add(propose.apply(Bytes.EMPTY));
            virtually(2, () -> propose.apply(Bytes.EMPTY));
        });
    }

    @Test
    void commandsKeepTheOrderOfTheCallsOnAllKindsOfThreads() {
        PeerId only = startOne();
        proposeOnBothKinds(only, replica(only)::propose);
        assertThat(replies()).containsExactly(1L, 2L, 3L, 4L, 5L);

        futures.clear();
        proposeOnBothKinds(REMOTE, open()::propose);
        assertThat(replies()).containsExactly(6L, 7L, 8L, 9L, 10L);
    }

    @Test
    void aBatchSharesAnEntryAndItsRequestsCountAsPending() {
        PeerId only = startOne();
        propose(only, "opens the session");
        run(1_000);
        Replica replica = replica(only);
        long before = replica.status().commitIndex();
        node(only).run(() -> {
            isVirtual = true;
            replica.batch(() -> {
                virtually(3, () -> replica.propose(Bytes.EMPTY));
                node(only).takes(Duration.ofMillis(10));
                virtually(3, () -> replica.propose(Bytes.EMPTY));
                virtually(1, () -> replica.query(Bytes.EMPTY, ReadMode.LOCAL));
                assertThat(replica.status().pending()).isEqualTo(7);
            });
        });
        assertThat(replies()).hasSize(7);
        assertThat(replica.status().commitIndex()).isEqualTo(before + 1);
        assertThat(replica.status().pending()).isZero();
    }

    @Test
    void aBatchThatWaitsForItsOwnRequestDoesNotHang() {
        PeerId only = startOne();
        Replica replica = replica(only);
        for (int i = 0; i < 2; i++) {
            node(only).run(() -> {
                isVirtual = true;
                replica.batch(() -> {
                    virtually(1, () -> replica.query(Bytes.EMPTY, ReadMode.LOCAL));
                    node(only)
                            .host()
                            .await(futures.getLast(), Duration.ofMinutes(1).toNanos());
                });
            });
            assertThat(futures.get(i)).isCompleted();
        }
    }

    @Test
    void theLimitOfAReplicaHoldsAndFewRequestsWaitForTheLane() {
        options.pendingMax(3, 1 << 20);
        PeerId only = startOne();
        node(only).run(() -> {
            virtually(10, () -> replica(only).propose(Bytes.EMPTY));
            assertThat(futures.subList(6, 10)).allMatch(CompletableFuture::isCompletedExceptionally);
        });
        run(1_000);
        assertThat(texts(only)).hasSize(3);
        assertThat(futures.subList(3, 10))
                .allMatch(refused -> failureOf(refused) instanceof ConsensusException.Overloaded);
    }

    @Test
    void aRenewalPassesFullQueues() {
        options.pendingMax(3, 1 << 20);
        limits = limits.withPendingMax(3, 1 << 20);
        PeerId only = startOne();
        // The first requests fill the replica or the client, the next ones the queue of the lane.
        for (int before : new int[] {3, 10}) {
            renewAfter(before, only, replica(only)::propose);
        }
        renewAfter(10, REMOTE, open()::propose);
    }

    private void renewAfter(int before, PeerId peer, Function<Bytes, CompletableFuture<Bytes>> propose) {
        futures.clear();
        node(peer).run(() -> {
            for (int i = 0; i < 3; i++) {
                futures.add(propose.apply(Bytes.EMPTY));
            }
            virtually(before - 3, () -> propose.apply(Bytes.EMPTY));
            virtually(1, () -> LibraryCalls.renew(Bytes.ofUtf8("renewal"), propose));
        });
        run(1_000);
        assertThat(futures.get(before)).as("after %s requests", before).isCompleted();
        assertThat(futures.subList(3, before)).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    @Test
    void aCancelledQueryFreesItsPlaceInAClientOnce() {
        limits = limits.withPendingMax(3, 1 << 20);
        startOne();
        Client client = open();
        simulation.network().isolate(REMOTE);
        for (int i = 0; i < 5; i++) {
            node(REMOTE)
                    .run(() -> virtually(1, () -> {
                        CompletableFuture<Bytes> query = client.query(Bytes.EMPTY);
                        query.cancel(false);
                        return query;
                    }));
            run(1);
        }
        futures.clear();
        for (int i = 0; i < 4; i++) {
            node(REMOTE).run(() -> virtually(1, () -> client.query(Bytes.EMPTY)));
            run(1);
        }
        assertThat(futures.subList(0, 3)).noneMatch(CompletableFuture::isDone);
        assertThat(failureOf(futures.get(3))).isInstanceOf(ConsensusException.Overloaded.class);
    }

    @Test
    void requestsEndIfTheyComeJustBeforeOrAfterClose() {
        PeerId only = startOne();
        Replica replica = replica(only);
        Client client = open();
        node(REMOTE).run(() -> closeBetween(client::propose, client::close));
        node(only).run(() -> closeBetween(replica::propose, replica::close));
        run(100);
        assertThat(futures).hasSize(4).allMatch(CompletableFuture::isDone);
        assertThat(List.of(futures.get(1), futures.get(3)))
                .allMatch(late -> failureOf(late) instanceof ConsensusException.Halted);
    }

    private void closeBetween(Function<Bytes, CompletableFuture<Bytes>> propose, Runnable close) {
        virtually(1, () -> propose.apply(Bytes.EMPTY));
        close.run();
        virtually(1, () -> propose.apply(Bytes.EMPTY));
    }
}
