// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Codec;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Uses the tables at every distance from the end of the stack, so that the overflow strikes in each call of the library.
 * Afterwards, other threads must be able to write, to release views and to close the state.
 */
@Tag("process") // waits for the disk
class StackOverflowTest {
    private static final Table<Long, Long> ROWS = Table.of("rows", long.class, Codec.LONG);
    private static final TableIndex<Long, Long, Long> BY_VALUE =
            ROWS.index("value", long.class, value -> value).unique();

    /** So many small frames before the end of the stack, each call has enough room. */
    private static final int FRAMES = 1_000;

    private final ScriptedMachine machine = new ScriptedMachine(List.of(ROWS), List.of(BY_VALUE));
    private int overflows;

    @BeforeEach
    void fill(@TempDir Path directory) throws IOException {
        machine.open(directory);
        machine.run(tables -> LongStream.range(0, 300).forEach(key -> tables.put(ROWS, key, key)));
    }

    @Test
    void readsOfAQueryLeaveNoLockHeld() {
        TableView view = machine.view(1);

        onAnotherThread(() -> {
            atEveryDepth(() -> view.get(ROWS, 1L));
            atEveryDepth(() -> view.scan(ROWS.all()).findFirst());
            atEveryDepth(() -> view.get(BY_VALUE, 1L));
        });

        onAnotherThread(view::release);
        assertStillWorks();
    }

    @Test
    void aQueryThatPassesTheIndexEntriesOfDeletedRowsLeavesNoLockHeld() {
        machine.run(tables -> tables.deleteRange(ROWS.all().until(200L)));
        var view = (SnapshotView) machine.view(1);
        KeyRange stale = BY_VALUE.all().below(200L).keys();

        onAnotherThread(() -> atEveryDepth(() -> {
            view.passed(BY_VALUE, stale);
            return stale;
        }));

        onAnotherThread(view::release);
        assertStillWorks();
    }

    @Test
    void readsOfACommandLeaveNoLockHeld() {
        onAnotherThread(() -> machine.run(tables -> {
            atEveryDepth(() -> tables.get(ROWS, -1L));
            atEveryDepth(() -> tables.scan(BY_VALUE.all()).findFirst());
        }));

        assertStillWorks();
    }

    @Test
    void writesThatAScanCausesLeaveNoLockHeld() {
        onAnotherThread(() -> forEveryDistance(distance -> {
            // A scan first passes the buffered rows of earlier commands to RocksDB.
            machine.run(tables -> tables.put(ROWS, 1L, 1L));
            machine.run(tables -> descend(distance, () -> tables.scan(ROWS.all())));
        }));

        assertStillWorks();
    }

    private void atEveryDepth(Supplier<?> use) {
        forEveryDistance(distance -> descend(distance, use));
    }

    /** Begins with ample room, because an overflow in a static initializer would break the class for good. */
    private void forEveryDistance(IntConsumer attempt) {
        overflows = 0;
        for (int distance = FRAMES; distance > 0; distance--) {
            attempt.accept(distance);
        }
        assertThat(overflows).isBetween(1, FRAMES - 1);
    }

    /** Runs the code this many frames before the end of the stack. Returns the distance of the calling frame. */
    @SuppressWarnings("InfiniteRecursion") // the overflow is the point
    private int descend(int wanted, Supplier<?> use) {
        int distance = 0;
        try {
            distance = descend(wanted, use) + 1;
            if (distance == wanted) {
                var _ = use.get();
            }
        } catch (StackOverflowError | IllegalArgumentException _) {
            // An overflow inside a codec becomes the second one.
            overflows += distance > 0 ? 1 : 0;
        }
        return distance;
    }

    private void assertStillWorks() {
        onAnotherThread(() -> {
            machine.run(tables -> tables.put(ROWS, 1_000L, 1_000L));
            machine.run(tables ->
                    assertThat(tables.scan(BY_VALUE.all().atLeast(200L))).hasSize(101));
        });
        onAnotherThread(machine::close);
    }

    private static void onAnotherThread(Runnable code) {
        var task = new FutureTask<>(code, true);
        Thread.ofPlatform().daemon().stackSize(256 << 10).start(task);
        assertThat(task).succeedsWithin(Duration.ofMinutes(1));
    }
}
