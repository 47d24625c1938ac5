// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.archive;

import io.consenso.Bytes;
import io.consenso.runtime.internal.files.PinnedSnapshot;
import io.consenso.runtime.internal.history.store.HistoryWriter;
import io.consenso.runtime.internal.history.store.LogPoint;
import io.consenso.runtime.internal.history.store.SnapshotPart;
import io.consenso.runtime.internal.history.store.SnapshotTime;
import io.consenso.runtime.internal.history.store.SnapshotUpload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Uploads one local snapshot, even if newer ones replace it. For one worker at a time; any thread may close it. */
final class PinnedUpload {
    /** So many attempts follow each other at once, because a replaced stream cannot be read again later. */
    private static final int ATTEMPTS_PER_STEP = 3;

    private static final int FAILURES_MAX = 30;

    final LogPoint point;
    private final SnapshotTime time;
    private final HistoryWriter writer;
    private final PinnedSnapshot pinned;
    private @Nullable SnapshotUpload upload;
    private @Nullable Bytes chunk;
    private long chunkOffset;
    private long furthestOffset;
    private int failures;
    private volatile boolean isClosed;

    PinnedUpload(HistoryWriter writer, LogPoint point, SnapshotTime time, PinnedSnapshot pinned) {
        this.writer = writer;
        this.point = point;
        this.time = time;
        this.pinned = pinned;
    }

    /** Uploads at most one chunk. Returns true once the archive has the snapshot. */
    boolean step() throws IOException {
        try {
            for (int attempt = 1; ; attempt++) {
                try {
                    return begun().step(this::read);
                } catch (IOException | RuntimeException e) {
                    if (++failures >= FAILURES_MAX || attempt == ATTEMPTS_PER_STEP) {
                        throw e;
                    }
                }
            }
        } finally {
            // Hundreds of groups may wait for their next step.
            chunk = null;
        }
    }

    private SnapshotUpload begun() throws IOException {
        if (upload == null) {
            List<SnapshotPart> parts = new ArrayList<>();
            parts.add(new SnapshotPart(0, pinned.head().length(), pinned.head().checksum()));
            pinned.files().forEach(file -> parts.add(new SnapshotPart(file.id(), file.length(), file.checksum())));
            upload = writer.snapshot(point, time, parts);
        }
        return upload;
    }

    private Bytes read(long offset, int length) throws IOException {
        if (offset > furthestOffset) {
            furthestOffset = offset;
            failures = 0;
        }
        try {
            Bytes read = chunk != null && offset == chunkOffset ? chunk : pinned.read(offset, length);
            chunk = read;
            chunkOffset = offset;
            return read;
        } catch (IOException e) {
            failures = FAILURES_MAX;
            throw e;
        }
    }

    /** Returns false if the upload gets no further. */
    boolean isWorthKeeping() {
        return failures < FAILURES_MAX && !isClosed;
    }

    boolean isReplaced() {
        return pinned.isReplaced();
    }

    boolean takesSpace() {
        return !isClosed && pinned.isReplaced();
    }

    void close() {
        isClosed = true;
        pinned.close();
    }
}
