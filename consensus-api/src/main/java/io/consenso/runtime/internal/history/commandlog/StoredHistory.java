// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.commandlog;

import com.google.protobuf.UnknownFieldSet;
import io.consenso.Bytes;
import io.consenso.SnapshotMeta;
import io.consenso.runtime.internal.files.WholeSnapshot;
import io.consenso.runtime.internal.history.store.RecordedHistory;
import io.consenso.runtime.internal.outcome.divergence.SealedIndex;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.proto.RuntimeState;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The snapshot and the log in a storage that no node uses. The log may begin before the snapshot, and the entries after
 * {@link #committedIndex} may never have been committed. Changes nothing.
 */
public final class StoredHistory implements RecordedHistory {
    private static final long READ_BYTES = 256 << 10;

    /** The field {@code watermark} in the hard state of Multi-Paxos. */
    private static final int WATERMARK_FIELD = 2;

    private final Storage storage;
    private final String group;
    private final Log log;
    private final RuntimeState state;

    /** Selects a group that exists in the storage. Throws if the storage is that of a witness. */
    public StoredHistory(Storage storage, String group) throws IOException {
        this.storage = storage;
        this.group = group;
        log = storage.log(group);
        state = RuntimeState.parseFrom(log.hardState().orElse(Bytes.EMPTY).toArray());
        if (state.getWitness()) {
            throw new IOException("a witness stores no commands; use the directory of another member");
        }
    }

    @Override
    public String group() {
        return group;
    }

    /** Returns the index of the oldest entry. A log that does not reach its snapshot counts as empty. */
    public long firstIndex() {
        Optional<SnapshotMeta> snapshot = storage.snapshots(group).latest().map(SnapshotStore.Stored::meta);
        // A crash can come between fetching a snapshot and dropping the log, which may differ from that of the group.
        return snapshot.filter(meta -> meta.index() >= log.firstIndex() && !continuesTo(meta))
                .map(meta -> meta.index() + 1)
                .orElse(log.firstIndex());
    }

    long lastIndex() {
        return Math.max(log.lastIndex(), firstIndex() - 1);
    }

    private boolean continuesTo(SnapshotMeta snapshot) {
        OptionalLong epoch = log.epochAt(snapshot.index());
        // Multi-Paxos can store a chosen entry again with another ballot.
        return epoch.isPresent() && (isPaxos() || epoch.getAsLong() == snapshot.epoch());
    }

    private boolean isPaxos() {
        return state.getEngineName().contains("paxos");
    }

    /** Returns the last entry that the storage proves to be committed. Raft stores no commit index, but a seal shows one. */
    public long committedIndex() throws IOException {
        long committed = storage.snapshots(group)
                .latest()
                .map(stored -> stored.meta().index())
                .orElse(0L);
        if (state.getRestored()) {
            return lastIndex();
        } else if (isPaxos()) {
            return UnknownFieldSet.parseFrom(state.getEngine()).getField(WATERMARK_FIELD).getVarintList().stream()
                    .reduce(committed, Math::max);
        }
        for (long index = log.lastIndex(); index > committed; index--) {
            for (Entry entry : log.entries(index, index + 1, 1)) {
                if (entry.kind() == Entry.Kind.COMMANDS) {
                    committed = Math.max(
                            committed,
                            SealedIndex.of(EntryCodec.decode(entry.payload()).seal()));
                }
            }
        }
        return committed;
    }

    @Override
    public List<Snapshot> snapshots() throws IOException {
        Optional<SnapshotStore.Stored> newest = storage.snapshots(group).latest();
        if (newest.isEmpty()) {
            return List.of();
        }
        try (InputStream in = storage.snapshots(group).open(newest.get())) {
            return List.of(new StoredSnapshot(
                    storage, group, newest.get(), SessionHeaders.read(in).getTimeMillis()));
        }
    }

    /** Ends before the first hole that Multi-Paxos has left, because this replica has applied nothing after it. */
    @Override
    public List<Entry> entriesAfter(long index) throws IOException {
        try {
            if (index + 1 < firstIndex()) {
                throw new IOException("the log of " + group + " begins with entry " + firstIndex());
            }
            List<Entry> entries =
                    index < log.lastIndex() ? log.entries(index + 1, log.lastIndex() + 1, READ_BYTES) : List.of();
            int count = 0;
            while (count < entries.size() && entries.get(count).index() == index + 1 + count) {
                count++;
            }
            return entries.subList(0, count);
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private record StoredSnapshot(Storage storage, String group, SnapshotStore.Stored stored, long timeMillis)
            implements Snapshot {
        @Override
        public long index() {
            return stored.meta().index();
        }

        @Override
        public InputStream open() throws IOException {
            return WholeSnapshot.open(storage, group, stored);
        }
    }
}
