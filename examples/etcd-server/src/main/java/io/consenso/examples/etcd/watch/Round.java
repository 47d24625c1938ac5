// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.watch;

import com.google.protobuf.ByteString;
import io.consenso.examples.etcd.store.History;
import io.consenso.examples.etcd.store.KeyRange;
import io.consenso.examples.etcd.store.Place;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The history in one round. Watchers at the same position share the changes that it reads. */
final class Round {
    /** How many batches a round keeps, and reads for one stream. */
    static final int BATCHES_MAX = 16;

    private static final int BATCH_BYTES = 256 << 10;
    private static final int ENTRY_BYTES = 128;

    /**
     * Consecutive changes.
     *
     * @param byKey the numbers of the entries for each key
     * @param end the position behind them
     */
    record Batch(List<History.Entry> entries, NavigableMap<ByteString, List<Integer>> byKey, Place end) {
        List<History.Entry> within(KeyRange range) {
            Map<ByteString, List<Integer>> found = range.within(byKey);
            return found.isEmpty()
                    ? List.of()
                    : found.values().stream()
                            .flatMap(List::stream)
                            .sorted()
                            .map(entries::get)
                            .toList();
        }
    }

    private record Span(Place first, long end) {}

    final History history;

    private final Map<Span, Batch> batches = new HashMap<>();
    private int reads;

    Round(History history) {
        this.history = history;
    }

    Batch from(Place first, long end) {
        Span span = new Span(first, end);
        if (batches.size() == BATCHES_MAX && !batches.containsKey(span)) {
            batches.clear();
        }
        return batches.computeIfAbsent(span, this::read);
    }

    int reads() {
        return reads;
    }

    private Batch read(Span span) {
        reads++;
        List<History.Entry> entries = new ArrayList<>();
        NavigableMap<ByteString, List<Integer>> byKey = new TreeMap<>(KeyRange.ORDER);
        long bytes = 0;
        Iterator<History.Entry> scan = history.between(span.first, span.end).iterator();
        while (scan.hasNext()) {
            History.Entry entry = scan.next();
            if (bytes >= BATCH_BYTES) {
                long revision = entry.place().revision();
                boolean continues = revision == entries.getLast().place().revision();
                return new Batch(entries, byKey, continues ? entry.place() : Place.startOf(revision));
            }
            byKey.computeIfAbsent(entry.event().getKv().getKey(), _ -> new ArrayList<>())
                    .add(entries.size());
            entries.add(entry);
            bytes += entry.event().getSerializedSize() + ENTRY_BYTES;
        }
        return new Batch(entries, byKey, Place.startOf(span.end));
    }
}
