// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.ConsensusException;
import io.consenso.GroupAdmin;
import io.consenso.Membership;
import io.consenso.PeerId;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the contract of {@link GroupAdmin} holds wherever it comes from. */
class GroupAdminTest extends RemoteTest {
    private Place place;
    private PeerId caller;
    private PeerId other;

    enum Place {
        LEADER,
        FOLLOWER,
        CLIENT
    }

    @ParameterizedTest
    @EnumSource
    void changesTheMembersAndTheLeader(Place from) {
        begin(from);
        Membership before = await(GroupAdmin::members);

        PeerId leader = await(admin -> admin.transferLeadership(other));
        assertThat(leader).isEqualTo(other);
        assertThat(cluster.awaitLeader(SOON)).isEqualTo(other);
        PeerId removed = others(caller, other).getFirst();
        assertThat(await(admin -> admin.changeMembership(before.without(removed)))
                        .voters())
                .containsExactlyInAnyOrder(caller, other);
        assertThat(failureOf(call(admin -> admin.forceMembership(before.without(caller)))))
                .isInstanceOf(ConsensusException.ChangeRefused.class);
    }

    @ParameterizedTest
    @EnumSource
    void replacesOnlyALostDisk(Place from) {
        begin(from);
        for (PeerId refused : new PeerId[] {other, PeerId.of("unknown")}) {
            assertThat(failureOf(call(admin -> admin.replaceStorage(refused))))
                    .isInstanceOf(ConsensusException.ChangeRefused.class);
        }
        cluster.loseDisk(other);
        run(1_000);

        assertThat(await(admin -> admin.replaceStorage(other)).voters()).hasSize(3);
        assertAllAgree();
        assertThat(texts(other)).containsExactly("a");
    }

    @Test
    void anAbandonedReplacementDoesNotUndoALaterRemoval() {
        abandonReplacement();
        Membership fewer = await(GroupAdmin::members).without(other);
        await(admin -> admin.changeMembership(fewer));
        assertFormerLeaderChangesNothing();
    }

    @Test
    void anAbandonedReplacementDoesNotRemoveAMemberThatHasStopped() {
        abandonReplacement();
        cluster.crash(other);
        assertFormerLeaderChangesNothing();
    }

    /** Isolates the leader when it begins the removal, and waits until the call has failed. */
    private void abandonReplacement() {
        begin(Place.FOLLOWER, 5);
        PeerId leader = cluster.awaitLeader(SOON);
        cluster.loseDisk(other);
        run(1_000);
        delayMessages(10, 0);
        CompletableFuture<Membership> replaced = call(admin -> admin.replaceStorage(other));
        runUntil(() -> replica(leader).status().membership().change().isPresent());
        simulation.network().isolate(leader);
        runUntil(replaced::isDone);
        assertThat(failureOf(replaced)).isInstanceOf(ConsensusException.OutcomeUnknown.class);
    }

    private void assertFormerLeaderChangesNothing() {
        Membership before = await(GroupAdmin::members);
        simulation.network().heal();
        run(5_000);
        assertThat(await(GroupAdmin::members)).isEqualTo(before);
    }

    private void begin(Place from) {
        begin(from, 3);
    }

    private void begin(Place from, int voters) {
        PeerId leader = start(voters);
        propose(leader, "a");
        run(3_000);
        place = from;
        caller = from == Place.FOLLOWER ? others(leader).get(0) : leader;
        other = others(leader).get(1);
    }

    private <T> CompletableFuture<T> call(Function<GroupAdmin, CompletableFuture<T>> call) {
        return place == Place.CLIENT
                ? remotely(client -> call.apply(client.admin()))
                : node(caller).call(() -> call.apply(replica(caller).admin()));
    }

    private <T> T await(Function<GroupAdmin, CompletableFuture<T>> call) {
        return cluster.await(call(call), SOON);
    }
}
