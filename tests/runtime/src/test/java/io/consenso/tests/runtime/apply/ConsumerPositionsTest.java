// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.runtime.internal.feed.ConsumerPositions;
import io.consenso.runtime.proto.ConsumerChange;
import io.consenso.runtime.proto.FeedPlace;
import org.junit.jupiter.api.Test;

/** Applies changes in orders that a log has only after rare faults. */
class ConsumerPositionsTest {
    private final ConsumerPositions positions = new ConsumerPositions();

    private static ConsumerChange.Builder by(long runner) {
        return ConsumerChange.newBuilder().setName("outbox").setRunner(runner);
    }

    private void claim(long runner) {
        positions.apply(1, by(runner).setClaim(true).build());
    }

    private void store(long runner, long index) {
        positions.apply(
                1,
                by(runner)
                        .setHandled(FeedPlace.newBuilder().setIndex(index).setOrdinal(1))
                        .build());
    }

    private long storedIndex() {
        return positions.reports().getFirst().getHandled().getIndex();
    }

    @Test
    void aFormerRunnerChangesNothing() {
        claim(1);
        store(1, 10);
        claim(2);
        store(1, 20);
        assertThat(storedIndex()).isEqualTo(10);
        store(2, 15);
        assertThat(storedIndex()).isEqualTo(15);
    }

    @Test
    void aLatePositionOrClaimDoesNotGoBack() {
        claim(1);
        store(1, 20);
        store(1, 10);
        claim(1);
        assertThat(storedIndex()).isEqualTo(20);
    }

    @Test
    void aLatePositionDoesNotUndoARemoval() {
        claim(1);
        positions.apply(1, by(0).setRemove(true).build());
        store(1, 10);
        assertThat(positions.reports()).isEmpty();
    }

    @Test
    void entriesWithoutEventsAfterTheLastHandledOneAreNoLag() {
        claim(1);
        positions.emitted(10, 1);
        store(1, 10);
        assertThat(positions.lag()).isZero();
        positions.emitted(1_000, 1);
        positions.emitted(1_002, 1);
        assertThat(positions.lag()).isEqualTo(3);
    }
}
