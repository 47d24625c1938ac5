// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.runtime.proto.PeerStorage;
import io.consenso.runtime.proto.RuntimeState;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A hard state of format 1 has votes and peers, but no configuration. So the voters must form their group again. */
final class ReplicaFormatOneTest extends ReplicaTest {
    private static final PeerId N1 = PeerId.of("n1");
    private static final PeerId N2 = PeerId.of("n2");
    private static final PeerId N3 = PeerId.of("n3");
    private static final PeerId N4 = PeerId.of("n4");
    private static final List<String> COMMITTED = List.of("on all", "without n3");

    @Test
    void theGroupKeepsItsCommandsIfReplicasCrashWhileItIsFormedAgain() {
        for (long seed = 1; seed <= Seeds.share(20); seed++) {
            stopWithFormatOne(seed, seed % 2 == 0);
            Random random = new Random(seed);
            for (PeerId peer : cluster.peers()) {
                restart(peer);
                node(peer).crashAfterEffects(1 + random.nextInt(12));
            }
            run(random.nextInt(3_000));
            cluster.peers().forEach(this::reboot);
            assertHasCommitted(N3);
            assertAllAgree();
        }
    }

    @Test
    void aVoterThatIsDownCanBeLeftOutAndJoinsLater() {
        stopWithFormatOne(1, false);
        reboot(N2);
        reboot(N3);
        run(20_000);
        assertThat(cluster.leader()).isEmpty();
        cluster.formWithout(N1);
        reboot(N2);
        reboot(N3);
        assertHasCommitted(N3);
        reboot(N1);
        assertAllAgree();
    }

    @Test
    void aVoterWithAnEmptyDiskHasNoVoteUntilItsStorageIsReplaced() {
        stopWithFormatOne(1, false);
        cluster.formWithout(N2);
        cluster.loseDisk(N1);
        reboot(N3);
        run(20_000);
        assertThat(cluster.leader()).isEmpty();
        reboot(N2);
        assertHasCommitted(N3);
        cluster.await(cluster.replaceStorage(cluster.awaitLeader(SOON), N1), SOON);
        assertAllAgree();
    }

    @Test
    void aReplicaDoesNotStartWithOtherVoters() {
        for (boolean withSnapshot : new boolean[] {false, true}) {
            stopWithFormatOne(1, withSnapshot);
            assertRefused(List.of(N3));
            assertRefused(List.of(N2, N3));
            assertRefused(List.of(N2, N3, N4));
            assertRefused(List.of(N1, N2, N3, N4));
            cluster.formWithout(N1, N2);
            assertRefused(List.of(N3));
            cluster.voters(_ -> cluster.peers());
            cluster.formWithout(N4);
            cluster.peers().forEach(this::reboot);
            assertHasCommitted(N3);
        }
    }

    @Test
    void aReplicaDoesNotStartAsANewMemberOrWithWitnesses() {
        stopWithFormatOne(1, false);
        cluster.joining(List.of(N3));
        assertRefused(cluster.peers());

        stopWithFormatOne(1, false);
        cluster.witnesses(N3);
        assertRefused(cluster.peers());
    }

    @Test
    void theOperatorConfirmsAVoterThatWasNeverReached() {
        prepare(3, 1);
        cluster.formWithout(N1);
        others(N1).forEach(peer -> node(peer).start());
        propose(cluster.awaitLeader(SOON), "acknowledged");
        stopAllWithFormatOne(List.of());
        cluster.peers().forEach(this::reboot);
        cluster.await(ask(N1), SOON);
        assertThat(texts(N1)).containsExactly("acknowledged");
    }

    /** Format 1 stores the id of each process that has sent a frame to the group, even if it is no voter. */
    @Test
    void theOperatorConfirmsAKnownProcessThatIsNoVoter() {
        start(3);
        propose(N1, "acknowledged");
        stopAllWithFormatOne(List.of(N4));
        reboot(N1);
        assertThat(cluster.halted().get(N1)).hasMessageContaining("name the difference in formWithout");
        cluster.formWithout(N4);
        cluster.peers().forEach(this::reboot);
        cluster.await(ask(N1), SOON);
        assertThat(texts(N1)).containsExactly("acknowledged");
    }

    @Test
    void aVoterThatWasDownReturnsAfterAnotherOneWasReplaced() {
        prepare(4, 1);
        cluster.voters(_ -> List.of(N1, N2, N3)).joining(List.of(N4)).start();
        propose(N1, "acknowledged");
        run(2_000);
        stopAllWithFormatOne(List.of());
        cluster.formWithout(N1);
        List.of(N2, N3, N4).forEach(this::restart);
        runUntil(() -> cluster.leader().isPresent());
        cluster.await(cluster.transferLeadership(cluster.leader().orElseThrow(), N3), SOON);
        run(1_000);
        cluster.await(cluster.changeMembership(N3, now -> now.without(N2).withVoter(N4, "n4")), SOON);
        cluster.crash(N2);
        restart(N1);
        run(60_000);
        assertThat(texts(N1)).as(cluster.describe()).containsExactly("acknowledged");
    }

    private void reboot(PeerId peer) {
        node(peer).crash();
        restart(peer);
        run(100);
    }

    private void assertRefused(List<PeerId> voters) {
        cluster.voters(_ -> voters);
        reboot(N3);
        assertThat(cluster.replica(N3)).isEmpty();
        assertThat(cluster.halted().get(N3))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("[n1, n2, n3]", "start the replica with the same voters");
    }

    private void assertHasCommitted(PeerId peer) {
        cluster.awaitLeader(SOON);
        cluster.await(ask(peer), SOON);
        assertThat(texts(peer)).isEqualTo(COMMITTED);
    }

    private void stopWithFormatOne(long seed, boolean withSnapshots) {
        start(3, seed);
        propose(N1, COMMITTED.get(0));
        cluster.awaitConverged(SOON);
        if (withSnapshots) {
            cluster.peers().forEach(this::checkpoint);
        }
        cluster.crash(N3);
        propose(N1, COMMITTED.get(1));
        stopAllWithFormatOne(List.of());
    }

    /** Leaves all replicas down. At its next start, each finds a hard state of format 1. */
    private void stopAllWithFormatOne(List<PeerId> alsoKnown) {
        cluster.peers().forEach(peer -> node(peer).crash());
        Set<PeerId> rewritten = new HashSet<>();
        cluster.storage((node, storage) -> {
            if (rewritten.add(node.peer())) {
                storage.log(GROUP).hardState().ifPresent(state -> rewrite(storage, state, alsoKnown));
            }
            return storage;
        });
    }

    private static void rewrite(Storage storage, Bytes hardState, List<PeerId> alsoKnown) {
        try {
            RuntimeState today = RuntimeState.parseFrom(hardState.toArray());
            RuntimeState.Builder old =
                    RuntimeState.newBuilder().setEngine(today.getEngine()).setEngineName(today.getEngineName());
            for (PeerStorage peer : today.getPeersList()) {
                old.addPeersBuilder().setPeer(peer.getPeer()).setStorageId(peer.getStorageId());
            }
            alsoKnown.forEach(
                    peer -> old.addPeersBuilder().setPeer(peer.value()).setStorageId(42));
            Optional<Bytes> encoded = Optional.of(Bytes.wrap(old.build().toByteArray()));
            Log.Batch batch = new Log.Batch(encoded, OptionalLong.empty(), List.of(), Optional.empty());
            storage.write(List.of(new Storage.GroupBatch(GROUP, batch)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
