// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.autopilot.AutopilotOptions;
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
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

/** Tests groups of 0.2 and 0.3, in which each replica has noted the first storage that it met under a name. */
class AdoptionTest extends ReplicaTest {
    private static final PeerId N1 = PeerId.of("n1");
    private static final PeerId N2 = PeerId.of("n2");
    private static final PeerId N3 = PeerId.of("n3");
    private static final long OTHER_STORAGE = 42;

    private BiFunction<PeerId, RuntimeState.Builder, RuntimeState.Builder> change = (_, state) -> state;

    @Test
    void theLeaderLogsEqualNotesAlthoughReplicasCrash() {
        for (long seed = 1; seed <= Seeds.share(20); seed++) {
            stopWithNotes(seed, (_, note) -> Optional.of(note));
            Random random = new Random(seed);
            for (PeerId peer : cluster.peers()) {
                restart(peer);
                node(peer).crashAfterEffects(1 + random.nextInt(40));
            }
            run(random.nextInt(3_000));
            cluster.peers().forEach(peer -> node(peer).crash());
            cluster.peers().forEach(this::restart);

            assertLogNamesAll();
        }
    }

    @Test
    void theGroupServesAndLogsNothingWhileAMemberIsDown() {
        stopWithNotes(1, (_, note) -> Optional.of(note));
        others(N3).forEach(this::restart);
        propose(cluster.awaitLeader(SOON), "b");
        run(20_000);
        assertThat(members(N1).index()).isZero();

        restart(N3);

        assertLogNamesAll();
    }

    @Test
    void aStorageThatOnlySomeHaveMetIsLogged() {
        stopWithNotes(1, (self, note) -> Optional.of(note).filter(_ -> !self.equals(N1) || !isOf(note, N3)));

        cluster.peers().forEach(this::restart);

        assertLogNamesAll();
    }

    @Test
    void aFounderThatOnlyOneHasMetAndThatIsNoMemberYetJoins() {
        for (long seed = 1; seed <= 4; seed++) {
            stopWithNotes(seed, (self, note) -> Optional.of(note).filter(_ -> !self.equals(N1) || !isOf(note, N3)));
            change = (self, state) ->
                    self.equals(N3) ? state.clearGroup().clearEngine().setWriteOffset(1_000) : state;

            cluster.peers().forEach(this::restart);

            assertLogNamesAll();
        }
    }

    @Test
    void membersThatHaveNotMetSayWhyTheyElectNoLeader() {
        stopWithNotes(1, (self, note) -> Optional.of(note).filter(_ -> self.equals(N2) || isOf(note, N2)));

        others(N2).forEach(this::restart);
        run(20_000);

        assertThat(replica(N1).health().problem().orElseThrow()).contains("has not met [n3]", "upgrade all members");
        restart(N2);
        assertLogNamesAll();
    }

    @Test
    void aReplicaCountsNoStorageThatItHasNotNoted() {
        stopWithNotes(1, (self, note) -> Optional.of(note).filter(_ -> !self.equals(N1) || !isOf(note, N3)));
        cluster.loseDisk(N3);
        restart(N1);
        run(30_000);
        assertThat(cluster.leader()).isEmpty();

        restart(N2);
        cluster.await(cluster.replaceStorage(cluster.awaitLeader(SOON), N3), SOON);

        assertLogNamesAll();
    }

    /** Another replica may have noted a storage, which no later entry could take from it. */
    @Test
    void aChangeWaitsForAFounderThatTheLeaderHasNotNoted() {
        stopWithNotes(1, (_, note) -> Optional.of(note).filter(_ -> !isOf(note, N3)));
        others(N3).forEach(this::restart);
        PeerId leader = cluster.awaitLeader(SOON);

        assertThat(failureOf(cluster.changeMembership(leader, now -> now.withVoter(leader, leader.value()))))
                .hasMessageContaining("no answer from [n3]");
    }

    @Test
    void healthNamesTheMemberWhoseStorageIsDisputed() {
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            stopWithNotes(
                    seed,
                    (self, note) -> Optional.of(
                            self.equals(N1) && isOf(note, N3)
                                    ? note.toBuilder()
                                            .setStorageId(OTHER_STORAGE)
                                            .build()
                                    : note));
            cluster.peers().forEach(this::restart);
            run(20_000);
            assertThat(replica(N3).health().problem().orElseThrow()).contains("replaceStorage(n3)");
            assertThat(members(N1).index()).isZero();
            propose(N1, "b");

            cluster.crash(N1);
            run(20_000);
            assertThat(cluster.leader()).as("n3 has no vote").isEmpty();
            assertThat(replica(N2).health().problem().orElseThrow()).contains("replaceStorage(n3)");
            restart(N1);
            cluster.await(cluster.replaceStorage(cluster.awaitLeader(SOON), N3), SOON);

            assertLogNamesAll();
        }
    }

    /** 0.3 has replaced the storage of n3 while n1 was down. */
    @Test
    void aStorageThatIsKnownToBeLostGivesWay() {
        stopWithNotes(1, (self, note) -> {
            PeerStorage.Builder changed = note.toBuilder();
            if (isOf(note, N3) && self.equals(N1)) {
                changed.setStorageId(OTHER_STORAGE);
            } else if (isOf(note, N3)) {
                changed.addLostStorageIds(OTHER_STORAGE);
            }
            return Optional.of(changed.build());
        });
        change = (self, state) -> self.equals(N3) ? state.addReplacedStorageIds(OTHER_STORAGE) : state;

        cluster.peers().forEach(this::restart);

        assertLogNamesAll();
    }

    @Test
    void aFounderWithNotesCannotSwitchToTheAutopilotBeforeTheGroupIsFormed() {
        stopWithNotes(1, (_, note) -> Optional.of(note));
        change = (_, state) -> state.clearGroup().clearEngine();
        cluster.autopilot(_ -> () -> Map.of(N1, "n1"), _ -> AutopilotOptions.defaults());

        restart(N1);
        run(100);

        assertThat(cluster.halted().get(N1)).hasMessageContaining("has begun to form a group with [n2, n3]");
    }

    private void assertLogNamesAll() {
        run(100);
        runUntil(() -> cluster.peers().stream()
                .allMatch(peer ->
                        members(peer).index() > 0 && replica(peer).health().isReady()));
        propose(N3, "last");
        assertAllAgree();
        assertThat(texts(N1)).startsWith("a");
        assertThat(members(N1).voters()).containsExactly(N1, N2, N3);
        for (PeerId peer : cluster.peers()) {
            assertThat(members(N1).member(peer).storageId())
                    .isEqualTo(replica(peer).standing().storageId());
        }
    }

    private Membership members(PeerId peer) {
        return cluster.status(peer).membership();
    }

    private static boolean isOf(PeerStorage note, PeerId peer) {
        return note.getPeer().equals(peer.value());
    }

    /** Leaves all replicas down. At its next start, each finds the hard state of an old build, with these notes. */
    private void stopWithNotes(long seed, BiFunction<PeerId, PeerStorage, Optional<PeerStorage>> notes) {
        stopWithNotes(3, seed, notes);
    }

    private void stopWithNotes(int size, long seed, BiFunction<PeerId, PeerStorage, Optional<PeerStorage>> notes) {
        propose(start(size, seed), "a");
        cluster.awaitConverged(SOON);
        cluster.peers().forEach(cluster::crash);
        Set<PeerId> rewritten = new HashSet<>();
        cluster.storage((node, storage) -> {
            if (rewritten.add(node.peer())) {
                storage.log(GROUP).hardState().ifPresent(state -> rewrite(node.peer(), storage, state, notes));
            }
            return storage;
        });
    }

    private void rewrite(
            PeerId self, Storage storage, Bytes state, BiFunction<PeerId, PeerStorage, Optional<PeerStorage>> notes) {
        try {
            RuntimeState today = RuntimeState.parseFrom(state.toArray());
            RuntimeState.Builder old =
                    change.apply(self, today.toBuilder().clearRecordStage().clearPeers());
            today.getPeersList().forEach(note -> notes.apply(self, note).ifPresent(old::addPeers));
            Optional<Bytes> encoded = Optional.of(Bytes.wrap(old.build().toByteArray()));
            OptionalLong truncateFrom = old.hasEngine() ? OptionalLong.empty() : OptionalLong.of(1);
            Log.Batch batch = new Log.Batch(encoded, truncateFrom, List.of(), Optional.empty());
            storage.write(List.of(new Storage.GroupBatch(GROUP, batch)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
