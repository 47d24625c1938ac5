// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.spi.Storage;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests that no replica takes an empty storage for the member of the same name, whatever its own log says. */
class ReplicaStorageIdTest extends ReplicaTest {
    private static final PeerId N1 = PeerId.of("n1");
    private static final PeerId N2 = PeerId.of("n2");
    private static final PeerId N3 = PeerId.of("n3");
    private static final PeerId N4 = PeerId.of("n4");
    private static final PeerId N5 = PeerId.of("n5");
    private static final List<PeerId> FOUNDERS = List.of(N1, N2, N3);

    /** The nodes that delete the data of the group when they start next. */
    private final Set<PeerId> removing = new HashSet<>();

    /** Starts five processes, of which three form the group, and lets n2 lead. */
    private void form() {
        prepare(5, 1);
        cluster.voters(_ -> FOUNDERS)
                .joining(List.of(N4, N5))
                .storage((node, storage) -> removing.remove(node.peer()) ? withoutGroup(storage) : storage)
                .start();
        cluster.awaitLeader(SOON);
        run(1_000);
        cluster.await(cluster.transferLeadership(cluster.awaitLeader(SOON), N2), SOON);
        propose(N2, "first");
    }

    private static Storage withoutGroup(Storage storage) {
        try {
            storage.removeGroup(GROUP);
            return storage;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void change(UnaryOperator<Membership> change) {
        cluster.await(cluster.changeMembership(N2, change), SOON);
    }

    @Test
    void aRemovedFounderDoesNotCountTheVoteOfAnEmptyDisk() {
        form();
        replaceAndLoseTheNewDisk(N1, N4);
    }

    /** After a restart, neither the founders nor the newest members contain this replica. */
    @Test
    void aRemovedMemberThatOnceJoinedDoesNotCountTheVoteOfAnEmptyDisk() {
        form();
        change(now -> now.without(N1).withVoter(N4, ""));
        cluster.crash(N1);
        replaceAndLoseTheNewDisk(N4, N5);
    }

    private void replaceAndLoseTheNewDisk(PeerId removed, PeerId added) {
        run(1_000);
        cluster.crash(N3);
        change(now -> now.without(removed).withVoter(added, ""));
        run(2_000);
        cluster.crash(removed);
        proposeMany(N2, 10, "acknowledged");

        cluster.crash(N2);
        cluster.loseDisk(added);
        restart(removed);
        restart(N3);
        run(10_000);
        assertThat(cluster.leader()).isEmpty();
        restart(N2);
        assertThat(cluster.await(ask(N2), SOON).toLong()).isEqualTo(11);
    }

    @Test
    void aRemovedReplicaDoesNotHelpEmptyFoundersToFormTheGroupAgain() {
        form();
        change(now -> now.withVoter(N4, "").withVoter(N5, "").without(N1));
        cluster.crash(N3);
        change(now -> now.without(N3));
        cluster.await(cluster.transferLeadership(N2, N4), SOON);
        cluster.await(cluster.changeMembership(N4, now -> now.without(N2)), SOON);
        cluster.await(cluster.changeMembership(N4, now -> now.withLearner(N1, "")), SOON);
        run(1_000);
        cluster.await(cluster.changeMembership(N4, now -> now.without(N1)), SOON);
        run(1_000);

        cluster.loseDisk(N2);
        cluster.loseDisk(N3);
        run(20_000);
        assertThat(List.of(N2, N3))
                .allMatch(peer -> cluster.status(peer).role() != Role.LEADER)
                .allMatch(peer -> cluster.status(peer).epoch() == 0);
    }

    @Test
    void aNodeRejoinsAGroupWhoseDataItHasRemoved() {
        form();
        for (int round = 1; round <= 2; round++) {
            change(now -> now.withVoter(N4, ""));
            assertThat(cluster.await(ask(N4), SOON).toLong()).isEqualTo(round);
            change(now -> now.without(N4));
            restartWithoutGroup(N4);
            propose(N2, "while it is away");
        }
        assertThat(cluster.halted()).isEmpty();
    }

    @Test
    void aMemberThatHasRemovedTheDataOfItsGroupHasNoVote() {
        form();
        cluster.crash(N1);
        propose(N2, "only on n2 and n3");
        cluster.crash(N2);
        restartWithoutGroup(N3);
        restart(N1);
        assertThat(failureOf(ask(N1))).isInstanceOf(ConsensusException.NotLeader.class);

        restart(N2);
        propose(N2, "with n1");
        cluster.await(cluster.replaceStorage(cluster.leader().orElseThrow(), N3), SOON);
        assertThat(cluster.await(ask(N3), SOON).toLong()).isEqualTo(3);
    }

    private void restartWithoutGroup(PeerId peer) {
        cluster.crash(peer);
        removing.add(peer);
        restart(peer);
    }
}
