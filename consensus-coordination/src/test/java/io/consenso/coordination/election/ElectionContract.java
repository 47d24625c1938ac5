// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests what the message-passing elections have in common. */
abstract class ElectionContract {
    static final Duration LIMIT = Duration.ofSeconds(5);

    /** Starts a group of this size. */
    abstract ElectionGroup group(int size);

    @Test
    void theLargestIsElectedAndEveryoneNamesIt() {
        ElectionGroup group = group(5).neverTwo();
        assertThat(group.agreed()).isEmpty();
        assertThat(group.awaitAgreed(LIMIT).leader()).isEqualTo(group.peer(5));
    }

    @Test
    void aListenerThatBlocksStopsNoHeartbeat() {
        ElectionGroup group = group(3).neverTwo();
        Leadership first = group.awaitAgreed(LIMIT);
        var node = group.group.node(first.leader());
        Election leader = group.group.process(first.leader()).orElseThrow();
        node.run(() -> leader.listen(_ -> node.host().await(new CompletableFuture<>(), 2 * LIMIT.toNanos())));
        group.simulation.run(LIMIT);
        assertThat(group.agreed()).contains(first);
        group.simulation.close();
    }

    @Test
    void aSingleProcessLeads() {
        ElectionGroup group = group(1);
        assertThat(group.awaitAgreed(LIMIT).leader()).isEqualTo(group.peer(1));
        assertThat(group.simulation.network().sent()).isZero();
    }

    @Test
    void whoResignsIsFollowedByTheNextLargestAndFollowsIt() {
        ElectionGroup group = group(4).neverTwo();
        Leadership first = group.awaitAgreed(LIMIT);
        group.group.await(group.group.call(group.peer(4), Election::stepDown), LIMIT);
        assertThat(group.current(group.peer(4))).isEmpty();
        Leadership second = group.awaitAgreed(LIMIT);
        assertThat(second.leader()).isEqualTo(group.peer(3));
        assertThat(second.epoch()).isGreaterThan(first.epoch());
        group.simulation.run(LIMIT);
        assertThat(group.agreed()).contains(second);
        group.group.crash(group.peer(3));
        assertThat(group.awaitAgreed(LIMIT).leader()).isEqualTo(group.peer(4));
    }

    @Test
    void aSingleProcessThatResignsLeadsAgain() {
        ElectionGroup group = group(2).neverTwo();
        group.awaitAgreed(LIMIT);
        group.group.crash(group.peer(1));
        group.group.await(group.group.call(group.peer(2), Election::stepDown), LIMIT);
        assertThat(group.current(group.peer(2))).isEmpty();
        assertThat(group.awaitAgreed(LIMIT).leader()).isEqualTo(group.peer(2));
    }

    @Test
    void aClosedProcessStartsAnElectionAndProposesNoLeader() {
        ElectionGroup group = group(3).neverTwo();
        group.awaitAgreed(LIMIT);
        Election closed = group.group.process(group.peer(3)).orElseThrow();
        List<Optional<Leadership>> heard = new ArrayList<>();
        group.group.node(group.peer(3)).run(() -> closed.listen(heard::add));
        group.group.node(group.peer(3)).run(closed::close);
        group.group.node(group.peer(3)).run(closed::close);
        assertThat(closed.current()).isEmpty();
        assertThat(heard).hasSize(2).last().isEqualTo(Optional.empty());
        CompletableFuture<Void> late = group.group.call(group.peer(3), Election::stepDown);
        group.simulation.run(LIMIT);
        assertThat(late).isCompleted();
        assertThat(group.leaders()).containsExactly(group.peer(2));
        assertThat(group.current(group.peer(1)).orElseThrow().leader()).isEqualTo(group.peer(2));
    }
}
