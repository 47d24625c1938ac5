// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget.Use;
import io.consenso.storage.rocksdb.internal.space.Volume;
import io.consenso.storage.rocksdb.internal.state.budget.SharedSpace.Usage;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class SharedSpaceTest {
    private static final long MIB = 1 << 20;

    private final AtomicLong free = new AtomicLong(100 * MIB);
    private final SpaceBudget budget = new SpaceBudget(
            "test",
            new Volume(() -> 256 * MIB, free::get),
            new SpaceBudget.Limits(RocksOptions.defaults().journalBytesMax(), 32 * MIB, true));
    private final SharedSpace space = new SharedSpace(budget);
    private final Compacting database = new Compacting();

    /** A database that runs an automatic compaction of 60 MiB. */
    private static final class Compacting implements SharedSpace.Database {
        private final Semaphore measurements = new Semaphore(0);
        private volatile boolean isHeld;
        private volatile boolean wasAborted;

        @Override
        public Usage measure() {
            measurements.release();
            return new Usage(120 * MIB, 0, List.of(60 * MIB), !wasAborted);
        }

        @Override
        public boolean isHeld() {
            return isHeld;
        }

        @Override
        public void setHeld(boolean holds) {
            isHeld = holds;
        }

        @Override
        public void cancelManualCompactions() {}

        @Override
        public void abortCompactions() {
            wasAborted = true;
        }

        @Override
        public boolean sweep() {
            return false;
        }
    }

    @BeforeEach
    void add() throws InterruptedException {
        space.add(database);
        awaitDecision();
    }

    @AfterEach
    void remove() {
        space.remove(database);
    }

    /** Commands are refused until the compactions have caught up, so each needless pause refuses more of them. */
    @Test
    void heldCompactionsResumeAsSoonAsTheyFit() throws InterruptedException {
        setRoom(Use.AUTO_COMPACTION, -MIB);
        assertThat(database.isHeld).isTrue();

        setRoom(Use.AUTO_COMPACTION, MIB);

        assertThat(database.isHeld).isFalse();
        assertThat(database.wasAborted).isFalse();
    }

    @Test
    void anAbortedCompactionIsLeftToTheSweepUntilItHasMoreRoom() throws InterruptedException {
        setRoom(Use.AUTO_COMPACTION_REST, -MIB);
        assertThat(database.wasAborted).isTrue();

        setRoom(Use.AUTO_COMPACTION, MIB);
        for (int i = 0; i < 300 && !space.admitsManualCompaction(); i++) {
            awaitDecision();
        }
        awaitDecision();
        assertThat(space.admitsManualCompaction()).isTrue();
        assertThat(database.isHeld).isTrue();

        setRoom(Use.AUTO_COMPACTION, 20 * MIB);
        assertThat(database.isHeld).isFalse();
    }

    private void setRoom(Use use, long bytes) throws InterruptedException {
        free.addAndGet(bytes - budget.roomFor(use));
        awaitDecision();
    }

    /** When the second measurement begins, the result of the first one is in effect. */
    private void awaitDecision() throws InterruptedException {
        database.measurements.drainPermits();
        assertThat(database.measurements.tryAcquire(2, 1, TimeUnit.MINUTES)).isTrue();
    }
}
