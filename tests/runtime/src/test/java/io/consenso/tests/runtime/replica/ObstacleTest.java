// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.spi.Frame;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Transport;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import io.consenso.tests.runtime.fixture.Warnings;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that a replica which retries without success goes another way, or names the cause and the remedy. */
class ObstacleTest extends ReplicaTest {
    private static final int LOW_BYTES = 100_000;
    private static final String LONG = "x".repeat(LOW_BYTES + 1);

    private final Map<PeerId, Integer> frameLimits = new HashMap<>();
    private final Map<PeerId, Transport.Receiver> receivers = new HashMap<>();
    private boolean isDiskFull;

    private void prepareLimited() {
        prepare(3, 1);
        cluster.transport((_, transport) -> new ForwardingTransport(transport) {
            @Override
            public int frameBytesMaxTo(PeerId to) {
                return frameLimits.getOrDefault(to, frameBytesMax());
            }

            @Override
            public void send(String group, PeerId to, Frame frame) {
                if (frame.length() <= frameBytesMaxTo(to)) {
                    super.send(group, to, frame);
                }
            }

            @Override
            public void subscribe(String group, Receiver receiver) {
                if (group.equals(GROUP)) {
                    receivers.put(self(), receiver);
                }
                super.subscribe(group, receiver);
            }
        });
    }

    private PeerId startLimited() {
        prepareLimited();
        return startPrepared();
    }

    private PeerId startPrepared() {
        cluster.start();
        PeerId leader = cluster.awaitLeader(SOON);
        propose(leader, "first");
        runUntil(() -> cluster.peers().stream().allMatch(peer -> problem(peer).isEmpty()));
        return leader;
    }

    private String problem(PeerId peer) {
        return replica(peer).health().problem().orElse("");
    }

    @Test
    void aSnapshotReplacesAnEntryThatIsTooLongForAPeer() {
        options.snapshotChunkBytes(16 << 10);
        PeerId leader = startLimited();
        PeerId small = others(leader).getFirst();
        frameLimits.put(small, LOW_BYTES);

        try (Warnings warnings = new Warnings()) {
            propose(leader, LONG);
            runUntil(() -> texts(small).contains(LONG) && problem(small).isEmpty());

            assertThat(warnings.take())
                    .anyMatch(line -> line.contains("the frameBytesMax of " + small + " is " + LOW_BYTES));
        }
        propose(leader, "last");
        assertAllAgree();
    }

    @Test
    void anEntryThatIsTooLongForAPeerStaysUntilItIsArchived() {
        MemoryArchiveStore archive = new MemoryArchiveStore();
        options.snapshotChunkBytes(16 << 10).archive(archive);
        PeerId leader = startLimited();
        PeerId small = others(leader).getFirst();
        frameLimits.put(small, LOW_BYTES);
        archive.setFailing(true);
        long before = log(leader).lastIndex();

        propose(leader, LONG);
        run(5_000);
        assertThat(log(leader).floor().index()).isLessThanOrEqualTo(before);

        archive.setFailing(false);
        runUntil(() -> texts(small).contains(LONG));
    }

    @Test
    void aLongEntryThatAWitnessHasCommittedSurvivesItsLeader() {
        options.snapshotChunkBytes(16 << 10);
        prepareLimited();
        PeerId witness = cluster.peers().get(2);
        cluster.witnesses(witness);
        PeerId leader = startPrepared();
        PeerId small = others(leader, witness).getFirst();
        frameLimits.put(small, LOW_BYTES);

        propose(leader, LONG);
        runUntil(() -> texts(small).contains(LONG));
        cluster.crash(leader);

        propose(small, "last");
        assertThat(texts(small)).containsExactly("first", LONG, "last");
    }

    @Test
    void aLongEntryThatOneFollowerHasSurvivesItsLeader() {
        options.snapshotChunkBytes(16 << 10);
        PeerId leader = startLimited();
        PeerId small = others(leader).getFirst();
        frameLimits.put(small, LOW_BYTES);
        propose(leader, LONG);
        cluster.crash(leader);

        run(10_000);
        restart(leader);
        runUntil(() -> texts(small).contains(LONG));

        propose(small, "last");
        assertAllAgree();
    }

    @Test
    void aLongEntryThatReachesNoFollowerDoesNotStopTheGroup() {
        options.snapshotChunkBytes(16 << 10);
        PeerId leader = startLimited();
        others(leader).forEach(small -> frameLimits.put(small, LOW_BYTES));
        var _ = send(leader, LONG);

        run(20_000);

        propose(others(leader).getFirst(), "last");
        assertAllAgree();
        runUntil(() -> cluster.peers().stream().allMatch(peer -> problem(peer).isEmpty()));
    }

    @Test
    void aMemberThatNoEntryReachesIsNotReadyAndSaysWhy() {
        PeerId leader = startLimited();
        PeerId small = others(leader).getFirst();
        hooks(leader).snapshot = () -> {
            throw new IllegalStateException("no snapshot");
        };
        frameLimits.put(small, LOW_BYTES);
        propose(leader, LONG);

        run(12_000);
        for (int second = 0; second < 30; second++) {
            assertThat(problem(small)).contains("cannot send a message", "restart all members with a frameBytesMax");
            assertThat(problem(leader)).isEmpty();
            assertThat(replica(leader).advice().orElseThrow()).contains("the frameBytesMax of " + small);
            run(1_000);
        }

        frameLimits.clear();
        runUntil(() -> texts(small).contains(LONG));
        assertThat(problem(small)).isEmpty();
    }

    @Test
    void aRefusedConnectionExplainsTheMissingLeaderUntilItWorks() {
        PeerId leader = startLimited();
        PeerId refused = others(leader).getFirst();
        deafen(refused);
        runUntil(() -> problem(refused).equals("no leader is known"));
        Transport.Receiver receiver = receivers.getOrDefault(refused, (PeerId _, Bytes _) -> {});

        node(refused).run(() -> {
            receiver.onRefusal(leader, "too many handshakes", false);
            receiver.onRefusal(PeerId.of("stranger"), "it is no member", true);
        });
        run(1);
        assertThat(problem(refused)).isEqualTo("no leader is known");

        node(refused).run(() -> receiver.onRefusal(leader, "cluster id\ndiffers", true));
        run(1);
        assertThat(problem(refused)).contains("no leader is known; ", leader + " (cluster id\\ndiffers)", "Correct");

        node(refused).run(() -> receiver.onConnect(leader));
        run(1);
        assertThat(problem(refused)).isEqualTo("no leader is known");
    }

    @Test
    void aFailingSnapshotIsNamedUntilOneSucceeds() {
        PeerId leader = start(3);
        propose(leader, "first");
        hooks(leader).writing = () -> {
            throw new IOException("not serializable");
        };
        failureOf(cluster.checkpoint(leader));
        assertThat(replica(leader).advice().orElseThrow()).contains("cannot take a snapshot");
        assertThat(problem(leader)).isEmpty();

        deafen(leader);
        runUntil(() -> !problem(leader).isEmpty());
        assertThat(problem(leader)).contains("cannot take a snapshot", "not serializable", "correct snapshot()");

        hooks(leader).writing = () -> {};
        checkpoint(leader);
        assertThat(replica(leader).advice()).isEmpty();
        assertThat(problem(leader)).isEqualTo("no leader is known");
    }

    /** Returns a follower that needs a snapshot when it starts again. */
    private PeerId leaveBehind(PeerId leader) {
        PeerId behind = others(leader).getFirst();
        cluster.crash(behind);
        proposeMany(leader, 5, "missed");
        others(behind).forEach(this::checkpoint);
        run(100);
        return behind;
    }

    private SnapshotStore filling(SnapshotStore store) {
        return (SnapshotStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SnapshotStore.class}, (_, method, arguments) -> {
                    if (isDiskFull && method.getReturnType() == SnapshotStore.Writing.class) {
                        throw new IOException("No space left on device");
                    }
                    try {
                        return method.invoke(store, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
    }

    @Test
    void aSnapshotThatNeverFitsIsNamedAndLoggedOnceAMinute() {
        options.trailingEntries(0);
        prepare(3, 1);
        cluster.storage((_, storage) -> new ForwardingStorage(storage) {
            @Override
            public SnapshotStore snapshots(String group) {
                return filling(super.snapshots(group));
            }
        });
        cluster.start();
        PeerId behind = leaveBehind(cluster.awaitLeader(SOON));
        isDiskFull = true;

        try (Warnings warnings = new Warnings()) {
            restart(behind);
            run(30_000);

            assertThat(problem(behind)).contains("No space left on device", "enlarge");
            assertThat(warnings.take()).hasSize(1);
        }
        isDiskFull = false;
        assertAllAgree();
        runUntil(() -> problem(behind).isEmpty());
    }

    @Test
    void aRestoreThatThrowsIsNamedInTheHealth() {
        options.trailingEntries(0);
        PeerId behind = leaveBehind(start(3));
        hooks(behind).restore = () -> {
            throw new IllegalStateException();
        };

        restart(behind);
        runUntil(() -> cluster.isHalted(behind));

        assertThat(problem(behind))
                .contains("halted: java.lang.IllegalStateException", "restore() of the state machine", "Check that");
    }

    @Test
    void aFounderNamesAVoterThatHasStoppedAfterItsFirstAnswer() {
        prepare(3, 1);
        cluster.start();
        List<PeerId> peers = cluster.peers();
        cluster.crash(peers.get(2));

        run(60_000);
        assertThat(problem(peers.getFirst())).contains("not a member of the group; ", "no reply yet from [n3]");

        restart(peers.get(2));
        runUntil(() -> problem(peers.getFirst()).isEmpty());
    }

    @Test
    void aFounderWithOtherVotersSaysSo() {
        prepare(3, 1);
        List<PeerId> peers = cluster.peers();
        cluster.voters(peer -> peer.equals(peers.getFirst()) ? peers.subList(0, 2) : peers);
        cluster.start();

        run(60_000);

        assertThat(problem(peers.getFirst())).contains("all members must have the same");
    }
}
