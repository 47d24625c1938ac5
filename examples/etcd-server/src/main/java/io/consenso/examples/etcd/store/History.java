// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import com.google.protobuf.ByteString;
import io.consenso.examples.etcd.proto.Change;
import io.consenso.examples.etcd.proto.Deletion;
import io.consenso.examples.etcd.proto.Version;
import io.consenso.storage.rocksdb.state.TableReader;
import io.etcd.jetcd.api.Event;
import java.util.stream.Stream;

/** The changes of the keys in one view of an {@link EtcdStore}, in order. */
public final class History {
    /**
     * One put or delete of one key.
     *
     * @param event the event without the previous value
     * @param previous the version that it has replaced
     */
    public record Entry(Place place, Event event, Version previous) {}

    private final Keyspace keys;

    /** Reads this view. */
    public History(TableReader view) {
        keys = new Keyspace(view, _ -> {});
    }

    /** Returns the newest revision. */
    public long revision() {
        return keys.revision();
    }

    /** Returns the first revision from which all changes are kept. */
    public long compacted() {
        return keys.head.getCompacted();
    }

    /**
     * Returns the first revision whose changes of these keys cannot be read yet. A large delete at or behind the first
     * wanted revision holds it back, until it has passed the keys.
     */
    public long end(KeyRange range, long first) {
        for (Deletion deletion : keys.deletions) {
            if (deletion.getRevision() >= first && mayChange(deletion, range)) {
                return deletion.getRevision();
            }
        }
        return revision() + 1;
    }

    private boolean mayChange(Deletion deletion, KeyRange range) {
        ByteString start = KeyRange.ORDER.compare(deletion.getKey(), range.key()) > 0 ? deletion.getKey() : range.key();
        return deletion.getLease() == 0
                ? range.covers(start) && new KeyRange(deletion.getKey(), deletion.getRangeEnd()).covers(start)
                : keys.newestOf(deletion.getLease(), start).limit(1).anyMatch(row -> range.covers(row.key()));
    }

    /** Returns the changes from an uncompacted position to an {@link #end}. Those of other keys may be incomplete. */
    public Stream<Entry> between(Place first, long end) {
        return keys.tables
                .scan(Layout.CHANGES.all().from(first).until(Place.startOf(end)))
                .map(row -> entry(row.getKey(), row.getValue()));
    }

    private static Entry entry(Place place, Change change) {
        Event event = Event.newBuilder()
                .setType(change.getVersion().getNumber() > 0 ? Event.EventType.PUT : Event.EventType.DELETE)
                .setKv(new Row(Layout.string(place.key()), change.getVersion()).with(change.getValue()))
                .build();
        return new Entry(place, event, change.getPrevious());
    }

    /** Returns the event of an entry with the previous value, if the key had one. */
    public Event eventWithPrevious(Entry entry) {
        return keys.before(new Row(entry.event.getKv().getKey(), entry.previous), entry.place.revision())
                .map(row -> entry.event.toBuilder()
                        .setPrevKv(row.with(keys.value(row)))
                        .build())
                .orElse(entry.event);
    }
}
