// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.bare;

import io.consenso.LogPosition;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.LogView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The log as an engine sees it. The newest entries come from memory, and the others from the storage. */
final class BareLog implements LogView {
    private static final int TAIL = 16;

    private final Log stored;
    private final @Nullable Entry[] tail = new Entry[TAIL];
    private List<Entry> lastBatch = List.of();
    private LogPosition floor = LogPosition.ZERO;
    private long lastIndex;

    BareLog(Log stored) {
        this.stored = stored;
    }

    /** Makes a batch visible. The storage must have it before the engine is called again. */
    void add(Log.Batch batch) {
        if (batch.truncateFrom().isPresent()) {
            lastIndex = Math.min(lastIndex, batch.truncateFrom().getAsLong() - 1);
            Arrays.fill(tail, null);
        }
        lastBatch = batch.entries();
        for (Entry entry : lastBatch) {
            tail[(int) (entry.index() % TAIL)] = entry;
            lastIndex = Math.max(lastIndex, entry.index());
        }
        floor = batch.compactTo().orElse(floor);
    }

    /** Returns null outside the log and in a gap. */
    @Nullable
    Entry entry(long index) {
        if (index <= floor.index() || index > lastIndex) {
            return null;
        }
        Entry recent = tail[(int) (index % TAIL)];
        if (recent != null && recent.index() == index) {
            return recent;
        }
        return Stream.concat(lastBatch.stream(), stored.entries(index, index + 1, 1).stream())
                .filter(entry -> entry.index() == index)
                .findFirst()
                .orElse(null);
    }

    @Override
    public LogPosition floor() {
        return floor;
    }

    @Override
    public long lastIndex() {
        return lastIndex;
    }

    @Override
    public OptionalLong epochAt(long index) {
        if (index == floor.index()) {
            return OptionalLong.of(floor.epoch());
        }
        Entry entry = entry(index);
        return entry == null ? OptionalLong.empty() : OptionalLong.of(entry.epoch());
    }

    @Override
    public List<Entry> entries(long from, long toExclusive, long bytesMax) {
        List<Entry> entries = new ArrayList<>(2);
        long bytes = 0;
        for (long index = Math.max(from, firstIndex()); index < toExclusive && index <= lastIndex; index++) {
            Entry entry = entry(index);
            if (entry != null) {
                bytes += entry.size();
                if (bytes > bytesMax && !entries.isEmpty()) {
                    break;
                }
                entries.add(entry);
            }
        }
        return entries;
    }
}
