// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import com.google.protobuf.ByteString;
import io.consenso.Bytes;
import io.consenso.examples.etcd.proto.Change;
import io.consenso.examples.etcd.proto.Deletion;
import io.consenso.examples.etcd.proto.Head;
import io.consenso.examples.etcd.proto.Version;
import io.consenso.storage.rocksdb.state.Range;
import io.consenso.storage.rocksdb.state.TableReader;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.ResponseHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** Reads the keys at any revision that is not compacted. It lives for one command or one read. */
class Keyspace {
    private static final Head FIRST =
            Head.newBuilder().setRevision(1).setCompacted(-1).build();

    /** About what a key costs in the heap, without its bytes. */
    private static final int ROW_BYTES = 200;

    final TableReader tables;
    final Head head;

    /** The unfinished deletions, oldest first. They hide their keys. */
    final List<Deletion> deletions = new ArrayList<>();

    private final LongConsumer responseBytes;

    /** @param responseBytes learns how a response grows or shrinks, and throws if it becomes too large */
    Keyspace(TableReader tables, LongConsumer responseBytes) {
        this.tables = tables;
        this.responseBytes = responseBytes;
        head = tables.get(Layout.HEAD, Layout.ONLY).orElse(FIRST);
        if (head.getDeletions() > 0) {
            tables.scan(Layout.DELETIONS.all()).forEach(row -> deletions.add(row.getValue()));
        }
    }

    long revision() {
        return head.getRevision();
    }

    final ResponseHeader header() {
        return ResponseHeader.newBuilder().setRevision(revision()).build();
    }

    /** Refuses a revision that cannot be read. 0 and less mean the current one. */
    final void requireReadable(long revision) {
        EtcdError.FUTURE_REVISION.throwIf(revision > head.getRevision());
        EtcdError.COMPACTED.throwIf(revision > 0 && revision < head.getCompacted());
    }

    /** Returns the keys of a range that existed at a revision, in order. */
    final Stream<Row> scan(KeyRange range, long revision) {
        return newest(range).mapMulti((row, found) -> at(row, revision).ifPresent(found));
    }

    /** Returns the keys that have this lease now, in order. */
    final Stream<Row> attachedTo(long lease) {
        return newestOf(lease, ByteString.EMPTY).filter(row -> exists(row, revision()));
    }

    /** Returns the newest versions in a range, also those that are deleted or hidden. */
    final Stream<Row> newest(KeyRange range) {
        Bytes from = Layout.bytes(range.key());
        if (range.isSingle()) {
            return tables.get(Layout.KEYS, from).stream().map(version -> new Row(range.key(), version));
        } else if (range.isEmpty()) {
            return Stream.empty();
        }
        Range<Bytes, Version> open = Layout.KEYS.all().from(from);
        return tables.scan(range.isOpen() ? open : open.until(Layout.bytes(range.end())))
                .map(row -> new Row(Layout.string(row.getKey()), row.getValue()));
    }

    /** Returns the newest versions that have a lease, from a key on, also those that are hidden. */
    final Stream<Row> newestOf(long lease, ByteString from) {
        return tables.scan(Layout.ATTACHED.where(lease).atLeast(Layout.bytes(from)))
                .map(row -> row.getKey().key())
                .map(key ->
                        new Row(Layout.string(key), tables.get(Layout.KEYS, key).orElseThrow()));
    }

    /** Returns a key as it was in front of a revision that has replaced this version, unless that is compacted. */
    final Optional<Row> before(Row replaced, long revision) {
        if (replaced.version().getNumber() == 0 || revision <= head.getCompacted()) {
            return Optional.empty();
        }
        // A transaction can put a key and then delete it.
        return replaced.version().getRevision() < revision ? Optional.of(replaced) : at(replaced, revision - 1);
    }

    /** Follows the previous versions back to a revision. If one step is not enough, it jumps close to it. */
    private Optional<Row> at(Row newest, long revision) {
        Version version = newest.version();
        for (int steps = 0; version.getRevision() > revision; steps++) {
            if (steps == 1) {
                version = tables.scan(
                                Layout.PAST.where(Layout.bytes(newest.key())).atLeast(revision + 1))
                        .findFirst()
                        .map(Map.Entry::getValue)
                        .orElse(version);
            }
            version = change(new Row(newest.key(), version)).getPrevious();
        }
        return Optional.of(new Row(newest.key(), version)).filter(row -> exists(row, revision));
    }

    private boolean exists(Row row, long revision) {
        return row.version().getNumber() > 0
                && deletionOf(row)
                        .filter(first -> first.getRevision() <= revision)
                        .isEmpty();
    }

    /** Returns the first unfinished deletion that came after this version and covers it. */
    final Optional<Deletion> deletionOf(Row row) {
        Version version = row.version();
        for (Deletion deletion : deletions) {
            boolean isLater = deletion.getRevision() == version.getRevision()
                    ? deletion.getStep() > version.getStep()
                    : deletion.getRevision() > version.getRevision();
            if (isLater
                    && (deletion.getLease() == 0 || deletion.getLease() == version.getLease())
                    && new KeyRange(deletion.getKey(), deletion.getRangeEnd()).covers(row.key())) {
                return Optional.of(deletion);
            }
        }
        return Optional.empty();
    }

    final ByteString value(Row row) {
        return change(row).getValue();
    }

    private Change change(Row row) {
        return tables.get(Layout.CHANGES, row.place()).orElseThrow();
    }

    /** Returns a key and its value for a response. */
    final KeyValue load(Row row) {
        ByteString value = value(row);
        hold(row.key().size() + value.size());
        return row.with(value);
    }

    /** Counts a row of a response. */
    final void hold(int bytes) {
        responseBytes.accept((long) bytes + ROW_BYTES);
    }

    /** Takes {@link #hold} back. */
    final void release(int bytes) {
        responseBytes.accept(-(long) bytes - ROW_BYTES);
    }
}
