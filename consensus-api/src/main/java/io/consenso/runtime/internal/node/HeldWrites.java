// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.LogPosition;
import io.consenso.runtime.internal.node.LogLane.Write;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import io.consenso.spi.Storage.GroupBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The writes that wait until the storage has space, in their order. Log lane only. */
final class HeldWrites {
    /** Several small writes may fit where one large write does not. */
    private static final long WRITE_BYTES_MAX = 1 << 20;

    private final Deque<Write> writes = new ArrayDeque<>();

    boolean isEmpty() {
        return writes.isEmpty();
    }

    void addAll(List<Write> more) {
        writes.addAll(more);
    }

    /** Returns the writes to try next: the first one, and others up to a limit. */
    List<Write> next() {
        List<Write> next = new ArrayList<>();
        long bytes = 0;
        for (Write write : writes) {
            bytes += write.bytes();
            if (!next.isEmpty() && bytes > WRITE_BYTES_MAX) {
                break;
            }
            next.add(write);
        }
        return next;
    }

    void removeFirst(int count) {
        for (int i = 0; i < count; i++) {
            writes.remove();
        }
    }

    /** Drops the writes of a group. For its log, this is like a crash before them. */
    void forget(String group) {
        writes.removeIf(write -> write.batch().group().equals(group));
    }

    /**
     * Returns the compactions that may pass the other writes, because these may need their space. Each drops only stored
     * entries that a durable snapshot covers, and that no earlier write changes.
     */
    List<GroupBatch> compactions(Storage storage) {
        List<GroupBatch> compactions = new ArrayList<>();
        Map<String, Long> unchangedUpTo = new HashMap<>();
        for (Write write : writes) {
            String group = write.batch().group();
            Log.Batch batch = write.batch().batch();
            long unchanged = unchangedUpTo.merge(group, lowestChanged(batch) - 1, Math::min);
            if (batch.compactTo().isPresent()) {
                Log log = storage.log(group);
                long index = Math.min(batch.compactTo().get().index(), Math.min(unchanged, log.lastIndex()));
                OptionalLong epoch = index > log.floor().index() ? log.epochAt(index) : OptionalLong.empty();
                if (epoch.isPresent()) {
                    Optional<LogPosition> floor = Optional.of(new LogPosition(index, epoch.getAsLong()));
                    compactions.add(new GroupBatch(
                            group, new Log.Batch(Optional.empty(), OptionalLong.empty(), List.of(), floor)));
                }
            }
        }
        return compactions;
    }

    private static long lowestChanged(Log.Batch batch) {
        long added = batch.entries().isEmpty()
                ? Long.MAX_VALUE
                : batch.entries().getFirst().index();
        return Math.min(added, batch.truncateFrom().orElse(Long.MAX_VALUE));
    }
}
