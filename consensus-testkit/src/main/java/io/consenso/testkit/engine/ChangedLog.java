// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import io.consenso.LogPosition;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.LogView;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Shows a log as it will be after a batch has been applied. */
final class ChangedLog implements LogView {
    private final LogView before;
    private final List<Entry> put;
    private final LogPosition floor;
    private final long keptTo;
    private final long last;

    ChangedLog(LogView before, Log.Batch batch) {
        this.before = before;
        put = batch.entries();
        floor = batch.compactTo()
                .filter(to -> to.index() > before.floor().index())
                .orElse(before.floor());
        keptTo = lastKept(before, batch.truncateFrom());
        long putTo = put.isEmpty() ? 0 : put.getLast().index();
        last = Math.max(floor.index(), Math.max(keptTo, putTo));
    }

    /** Returns the last index below the truncation. The log may have holes there. */
    private static long lastKept(LogView before, OptionalLong truncateFrom) {
        long last = Math.min(before.lastIndex(), truncateFrom.orElse(Long.MAX_VALUE) - 1);
        while (last > before.floor().index() && before.epochAt(last).isEmpty()) {
            last--;
        }
        return last;
    }

    @Override
    public LogPosition floor() {
        return floor;
    }

    @Override
    public long lastIndex() {
        return last;
    }

    @Override
    public OptionalLong epochAt(long index) {
        if (index == floor.index()) {
            return OptionalLong.of(floor.epoch());
        }
        if (index < floor.index()) {
            return OptionalLong.empty();
        }
        int position = SortedEntries.search(put, index);
        if (position < put.size() && put.get(position).index() == index) {
            return OptionalLong.of(put.get(position).epoch());
        }
        return index <= keptTo ? before.epochAt(index) : OptionalLong.empty();
    }

    @Override
    public List<Entry> entries(long from, long toExclusive, long bytesMax) {
        List<Entry> taken = new ArrayList<>();
        long bytes = 0;
        for (Entry entry : merged(Math.max(from, firstIndex()), toExclusive)) {
            bytes += entry.size();
            if (bytes > bytesMax && !taken.isEmpty()) {
                break;
            }
            taken.add(entry);
        }
        return taken;
    }

    private List<Entry> merged(long from, long toExclusive) {
        List<Entry> kept = before.entries(from, Math.min(toExclusive, keptTo + 1), Long.MAX_VALUE);
        List<Entry> all = new ArrayList<>();
        int next = SortedEntries.search(put, from);
        for (Entry entry : kept) {
            for (; next < put.size() && put.get(next).index() < entry.index(); next++) {
                all.add(put.get(next));
            }
            if (next == put.size() || put.get(next).index() != entry.index()) {
                all.add(entry);
            }
        }
        for (; next < put.size() && put.get(next).index() < toExclusive; next++) {
            all.add(put.get(next));
        }
        return all;
    }
}
