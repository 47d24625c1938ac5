// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import io.consenso.Bytes;
import io.consenso.runtime.internal.files.Checksums;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Uploads a snapshot in steps of at most one chunk. It becomes visible with the last step, so an upload can be abandoned at
 * any time. A step that has failed can be repeated. Not thread-safe.
 */
public final class SnapshotUpload {
    private final ArchivedHistory history;
    private final LogPoint point;
    private final SnapshotTime time;
    private final List<SnapshotPart> parts;
    private final List<StoredPart> done = new ArrayList<>();
    private final Map<SnapshotPart, StoredPart> reusable = new HashMap<>();
    private @Nullable Manifest previous;
    private long doneBytes;
    private long offset;
    private int checksum;

    /** The content of a snapshot: all its parts, one after the other. */
    public interface Source {
        /** Returns exactly these bytes, which are all in one part. */
        Bytes read(long offset, int length) throws IOException;
    }

    SnapshotUpload(ArchivedHistory history, LogPoint point, SnapshotTime time, List<SnapshotPart> parts)
            throws IOException {
        this.history = history;
        this.point = point;
        this.time = time;
        this.parts = parts.stream().filter(part -> part.length() > 0).toList();
        begin();
    }

    private void begin() throws IOException {
        List<Manifest> manifests = Manifest.list(history);
        done.clear();
        doneBytes = 0;
        reusable.clear();
        previous = manifests.isEmpty() ? null : manifests.getLast();
        try {
            if (previous != null) {
                previous.parts().stream()
                        .filter(stored -> stored.part().id() != 0)
                        .forEach(stored -> reusable.put(stored.part(), stored));
            }
        } catch (ArchiveDamageException _) {
            // The new snapshot then needs nothing of the damaged one.
            previous = null;
        }
    }

    /** Returns true once the snapshot is complete. Throws if the source does not have the checksum of a part. */
    public boolean step(Source source) throws IOException {
        if (done.size() == parts.size()) {
            return commit();
        }
        StoredPart own = new StoredPart(point.index(), parts.get(done.size()));
        StoredPart existing = reusable.getOrDefault(own.part(), own);
        if (offset == 0 && existing.isComplete(history.chunks)) {
            finish(existing);
            return false;
        }
        Bytes chunk = source.read(doneBytes + offset, own.chunkBytesAt(offset));
        int joined = Checksums.joined(offset == 0 ? 0 : checksum, chunk.crc32c(), chunk.length());
        boolean isLast = offset + chunk.length() == own.part().length();
        // Before the last chunk is stored, so that a complete part is always a correct one.
        if (chunk.length() != own.chunkBytesAt(offset)
                || (isLast && joined != own.part().checksum())) {
            offset = 0;
            throw new IOException("the local snapshot at entry " + point.index() + " is damaged");
        }
        history.chunks.put(own.chunkAt(offset), chunk);
        checksum = joined;
        offset += chunk.length();
        if (isLast) {
            finish(own);
        }
        return false;
    }

    private void finish(StoredPart stored) {
        done.add(stored);
        doneBytes += stored.part().length();
        offset = 0;
    }

    /**
     * {@link Retention} deletes manifests and then looks for new ones, while this writes one and then looks for the old one.
     * So either the reused chunks stay, or this notices that they may not.
     */
    private boolean commit() throws IOException {
        Manifest written = Manifest.write(history, point, time, done);
        List<Manifest> manifests = Manifest.list(history);
        if (manifests.size() > 2
                && manifests.get(0).equals(written)
                && point.index() < manifests.get(1).index()
                && !written.isComplete()) {
            // Other leaders have overtaken this upload so far that its own chunks have expired.
            history.manifests.delete(written.name());
        } else if (previous != null && !manifests.contains(previous)) {
            history.manifests.delete(written.name());
            begin();
            return false;
        }
        return true;
    }
}
