// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.runtime.Replica;
import io.consenso.spi.Frame;
import io.consenso.spi.MemoryBudget;
import io.consenso.tests.runtime.fixture.Undeclared;
import java.io.EOFException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that replies leave a replica while it applies their entry, and that no outcome of a command halts it. */
class ReplicaReplyTest extends RemoteTest {
    private static final Bytes LARGE = Bytes.wrap(new byte[256 << 10]);
    private static final int COMMANDS = 24;

    /** The number of large replies in a megabyte. */
    private static final int HELD_MAX = 4;

    private boolean hasRoom = true;

    @Test
    void largeRepliesAreDeliveredDuringTheirEntryAndImplyTheirState() {
        PeerId only = start(1);
        propose(only, "opens the session");
        hooks(only).reply = _ -> LARGE;
        Replica replica = replica(only);
        List<Integer> appliedAtCallback = new ArrayList<>();
        List<Long> indexAtCallback = new ArrayList<>();
        List<CompletableFuture<Bytes>> seen = new ArrayList<>();
        node(only)
                .run(() -> replica.batch(() -> {
                    for (int i = 0; i < COMMANDS; i++) {
                        seen.add(replica.propose(Bytes.EMPTY).thenCompose(_ -> {
                            appliedAtCallback.add(hooks(only).applies - 1);
                            indexAtCallback.add(replica.status().appliedIndex());
                            return replica.query(
                                    Bytes.EMPTY,
                                    ReadMode.atLeast(replica.status().appliedIndex()));
                        }));
                    }
                }));
        run(500);

        assertThat(indexAtCallback).hasSize(COMMANDS).containsOnly(log(only).lastIndex() - 1);
        for (int i = 0; i < COMMANDS; i++) {
            assertThat(appliedAtCallback.get(i) - i).isBetween(1, HELD_MAX);
            assertThat(seen.get(i)).isCompletedWithValue(Bytes.ofLong(COMMANDS + 1));
        }
    }

    @Test
    void largeRepliesToARemoteClientLeaveDuringTheirEntry() {
        List<Integer> appliedAtFrame = new ArrayList<>();
        prepare(1, 1);
        cluster.transport((node, inner) -> new ForwardingTransport(inner) {
                    @Override
                    public void send(String group, PeerId to, Frame frame) {
                        if (frame.length() > LARGE.length()) {
                            appliedAtFrame.add(hooks(node.peer()).applies);
                        }
                        super.send(group, to, frame);
                    }
                })
                .start();
        hooks(cluster.peer(1)).reply = _ -> LARGE;

        assertThat(cluster.await(submitMany(), SOON)).hasSize(COMMANDS).containsOnly(LARGE);
        assertThat(appliedAtFrame.stream().distinct()).hasSize(COMMANDS / HELD_MAX);
    }

    @Test
    void repliesWithoutRoomAreSentLater() {
        prepare(1, 1);
        cluster.transport((_, inner) -> new ForwardingTransport(inner) {
                    @Override
                    public boolean hasRoom(PeerId to, long frameBytes) {
                        return hasRoom || frameBytes < 1_000;
                    }
                })
                .start();
        hooks(cluster.peer(1)).reply = _ -> LARGE.slice(0, 2_000);
        hasRoom = false;
        CompletableFuture<List<Bytes>> replies = submitMany();
        run(2_000);
        assertThat(replies).isNotDone();
        assertThat(log(cluster.peer(1)).lastIndex())
                .as("the client asks with pauses")
                .isLessThan(15);

        hasRoom = true;
        assertThat(cluster.await(replies, SOON)).hasSize(COMMANDS);
        assertThat(hooks(cluster.peer(1)).applies).isEqualTo(COMMANDS);
    }

    private CompletableFuture<List<Bytes>> submitMany() {
        return remotely(client -> {
            List<CompletableFuture<Bytes>> all = IntStream.range(0, COMMANDS)
                    .mapToObj(_ -> client.propose(Bytes.EMPTY))
                    .toList();
            return all.get(COMMANDS - 1)
                    .thenApply(_ -> all.stream().map(CompletableFuture::join).toList());
        });
    }

    @Test
    void anIdleGroupGivesItsStoredRepliesBack() {
        PeerId only = start(1);
        MemoryBudget budget = replica(only).node().budget();
        hooks(only).reply = _ -> LARGE;
        assertThat(cluster.await(send(only, "a"), SOON)).isEqualTo(LARGE);
        assertThat(budget.usedBytes(MemoryBudget.Use.STORED_REPLIES)).isGreaterThan(LARGE.length());

        run(61_000);
        assertThat(budget.usedBytes(MemoryBudget.Use.STORED_REPLIES)).isZero();
    }

    @Test
    void aCheckedExceptionRejectsOneCommand() {
        PeerId leader = start(3);
        cluster.peers()
                .forEach(peer -> hooks(peer).apply = command -> {
                    if (command.payload().isEmpty()) {
                        Undeclared.raise(new EOFException("the command ends early"));
                    }
                });

        assertThat(failureOf(send(leader, "")))
                .isInstanceOf(ConsensusException.Rejected.class)
                .hasMessage("java.io.EOFException: the command ends early");
        assertThat(execute("next")).isEqualTo(1);
        assertAllAgree();
    }

    @Test
    void aCheckedExceptionAtANewVersionHaltsAReplicaWithData() {
        propose(start(1), "a");
        hooks(cluster.peer(1)).version = _ -> Undeclared.raise(new EOFException());
        cluster.options(options.version(2).build());
        cluster.crash(cluster.peer(1));
        restart(cluster.peer(1));
        run(5_000);

        assertThat(cluster.halted().get(cluster.peer(1))).hasCauseInstanceOf(EOFException.class);
        assertThat(cluster.status(cluster.peer(1)).version().application()).isEqualTo(1);
    }
}
