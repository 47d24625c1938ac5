// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.Bytes;
import io.consenso.SnapshotMeta;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;

/** The snapshots of a group, without one that the storage knows to be damaged. Thread-safe. */
public final class IntactSnapshots implements SnapshotStore {
    private final Storage storage;
    private final String group;
    private final SnapshotStore store;

    /** The snapshot is damaged, and none of its content was returned. */
    public static final class DamagedException extends IOException {
        private static final long serialVersionUID = 1;

        DamagedException(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    public IntactSnapshots(Storage storage, String group) {
        this.storage = storage;
        this.group = group;
        store = storage.snapshots(group);
    }

    boolean isDamaged() {
        return storage.damage(group).filter(Storage.Damage::isInSnapshot).isPresent();
    }

    @Override
    public Optional<Stored> latest() {
        return isDamaged() ? Optional.empty() : latestEvenIfDamaged();
    }

    /** Returns the newest snapshot, unless even its description is damaged. */
    public Optional<Stored> latestEvenIfDamaged() {
        try {
            return store.latest();
        } catch (UncheckedIOException e) {
            // A new snapshot may have replaced the damaged one just now.
            return isDamaged() ? Optional.empty() : store.latest();
        }
    }

    @Override
    public InputStream open(Stored snapshot) throws IOException {
        try {
            return store.open(snapshot);
        } catch (IOException e) {
            throw isDamaged() ? new DamagedException(e) : e;
        }
    }

    @Override
    public Bytes read(Stored snapshot, long offset, int bytesMax) throws IOException {
        return store.read(snapshot, offset, bytesMax);
    }

    @Override
    public Writing create(SnapshotMeta meta) throws IOException {
        return store.create(meta);
    }

    @Override
    public Writing fetch(Stored expected) throws IOException {
        return store.fetch(expected);
    }
}
