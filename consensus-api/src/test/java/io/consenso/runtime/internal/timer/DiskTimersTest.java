// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.timer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Effects;
import io.consenso.internal.disk.MemoryRows;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.StoredDiskTimers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares the timers on disk with those in the heap. */
class DiskTimersTest {
    private static final long[] EXTREMES = {Long.MIN_VALUE, -1, Long.MAX_VALUE};
    private static final List<String> PREFIXES = List.of("", "a", "\uFFFD", "\uD83D\uDE00");

    private final Random random = new Random(1);
    private final MemoryRows rows = new MemoryRows();
    private final TimerStore heap = new TimerSet();
    private TimerStore disk = new DiskTimers(rows, StoredDiskTimers.getDefaultInstance());
    private long nextNumber;

    @Test
    void behavesLikeTheHeap() throws IOException {
        for (int step = 0; step < 6_000; step++) {
            // The timers grow and drain in turns.
            if (step % 2_000 < 1_000) {
                call();
            } else {
                fire(kind());
            }
            for (Timer.Kind kind : Timer.Kind.values()) {
                assertThat(disk.first(kind)).isEqualTo(heap.first(kind));
            }
            assertThat(disk.count()).isEqualTo(heap.count());
            if (step % 300 == 0) {
                restart();
                assertThat(digested(disk)).isEqualTo(digested(heap));
                String prefix = prefix();
                String after = random.nextBoolean() ? null : name();
                assertThat(page(disk, prefix, after)).isEqualTo(page(heap, prefix, after));
            }
        }
    }

    /** A cancelled timer counts with its name, so timers without commands are the worst case. */
    @Test
    void oneCallCanReplaceAsManyTimersAsTheHeapHolds() {
        int count = Effects.TIMER_BYTES_MAX / Effects.BYTES_MAX;
        String padding = "x".repeat(Effects.BYTES_MAX - TimerStore.OVERHEAD_BYTES - 3);
        for (int first = 100; first <= 200; first += 100) {
            for (int i = first; i < first + count; i++) {
                String former = (i - 100) + padding;
                Timer timer = new Timer(i + padding, Timer.Kind.LOG_TIME, 0, nextNumber++, 0, 0, Bytes.EMPTY);
                both(store -> {
                    store.remove(former);
                    store.requireRoom(timer);
                    store.put(timer);
                });
            }
            Timer more = new Timer("", Timer.Kind.LOG_TIME, 0, nextNumber, 0, 0, Bytes.EMPTY);
            assertThatThrownBy(() -> heap.requireRoom(more)).isInstanceOf(ConsensusException.Rejected.class);
            both(TimerStore::commit);
        }
        assertThat(disk.count()).isEqualTo(count);
    }

    private void call() {
        for (int i = random.nextInt(5); i >= 0; i--) {
            String name = name();
            if (random.nextInt(3) == 0) {
                assertThat(disk.remove(name)).isEqualTo(heap.remove(name));
            } else {
                long due = random.nextInt(50) == 0 ? EXTREMES[random.nextInt(3)] : random.nextInt(200);
                Bytes command = Bytes.wrap(new byte[random.nextInt(100) == 0 ? 100_000 : 500]);
                Timer timer = kind() == Timer.Kind.LEASE
                        ? new Timer(
                                name,
                                Timer.Kind.LEASE,
                                due,
                                nextNumber++,
                                random.nextInt(9),
                                random.nextInt(99),
                                command)
                        : new Timer(name, Timer.Kind.LOG_TIME, due, nextNumber++, 0, 0, command);
                both(store -> store.put(timer));
            }
        }
        both(random.nextInt(5) == 0 ? TimerStore::rollBack : TimerStore::commit);
    }

    private void fire(Timer.Kind kind) {
        Timer first = heap.first(kind);
        if (first != null) {
            both(store -> assertThat(store.remove(first.name())).isTrue());
            both(TimerStore::commit);
        }
    }

    private void restart() {
        SnapshotHeader.Builder header = SnapshotHeader.newBuilder();
        disk.capture(header);
        disk = new DiskTimers(rows, header.getDiskTimers());
    }

    private void both(Consumer<TimerStore> change) {
        change.accept(heap);
        change.accept(disk);
    }

    private Timer.Kind kind() {
        return random.nextBoolean() ? Timer.Kind.LEASE : Timer.Kind.LOG_TIME;
    }

    private String prefix() {
        return PREFIXES.get(random.nextInt(PREFIXES.size()));
    }

    private String name() {
        return prefix() + random.nextInt(random.nextBoolean() ? 3 : 1_000);
    }

    private static List<Timer> page(TimerStore store, String prefix, @Nullable String after) {
        List<Timer> page = new ArrayList<>();
        store.named(prefix, after, Integer.MAX_VALUE).forEachRemaining(page::add);
        return page;
    }

    private static Bytes digested(TimerStore store) throws IOException {
        var out = new ByteArrayOutputStream();
        store.digestible().writeTo(out);
        return Bytes.wrap(out.toByteArray());
    }
}
