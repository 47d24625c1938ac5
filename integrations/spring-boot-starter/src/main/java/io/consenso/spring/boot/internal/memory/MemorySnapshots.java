// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot.internal.memory;

import io.consenso.Bytes;
import io.consenso.SnapshotMeta;
import io.consenso.spi.SnapshotStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The newest snapshot of a group, on the heap. Thread-safe. */
final class MemorySnapshots implements SnapshotStore {
    private @Nullable Stored latest;
    private Bytes content = Bytes.EMPTY;
    private @Nullable Draft fetching;

    @Override
    public synchronized Optional<Stored> latest() {
        return Optional.ofNullable(latest);
    }

    private synchronized Bytes contentOf(Stored snapshot) throws IOException {
        if (!snapshot.equals(latest)) {
            throw new IOException("the snapshot at index " + snapshot.meta().index() + " is deleted");
        }
        return content;
    }

    @Override
    public InputStream open(Stored snapshot) throws IOException {
        return new ByteArrayInputStream(contentOf(snapshot).toArray());
    }

    @Override
    public Bytes read(Stored snapshot, long offset, int bytesMax) throws IOException {
        Bytes all = contentOf(snapshot);
        return all.slice((int) Math.min(offset, all.length()), (int) Math.min(offset + bytesMax, all.length()));
    }

    @Override
    public Writing create(SnapshotMeta meta) {
        return new Draft(meta, null);
    }

    @Override
    public synchronized Writing fetch(Stored expected) {
        if (fetching == null || !expected.equals(fetching.expected)) {
            fetching = new Draft(expected.meta(), expected);
        }
        return fetching;
    }

    private synchronized Stored commit(Draft draft) throws IOException {
        Bytes written = Bytes.wrap(draft.out.toByteArray());
        Stored stored = new Stored(draft.meta, written.length(), written.crc32c());
        if (draft.expected != null) {
            fetching = null;
            if (!stored.equals(draft.expected)) {
                throw new IOException("the fetched snapshot has another length or checksum than expected");
            }
        }
        if (latest == null || latest.meta().index() <= stored.meta().index()) {
            latest = stored;
            content = written;
        }
        return stored;
    }

    private final class Draft implements Writing {
        private final SnapshotMeta meta;
        private final @Nullable Stored expected;
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();

        Draft(SnapshotMeta meta, @Nullable Stored expected) {
            this.meta = meta;
            this.expected = expected;
        }

        @Override
        public long position() {
            return out.size();
        }

        @Override
        public OutputStream out() {
            return out;
        }

        @Override
        public Stored commit() throws IOException {
            return MemorySnapshots.this.commit(this);
        }

        @Override
        public void close() {}
    }
}
