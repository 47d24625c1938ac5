// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.forwarding;

import io.consenso.Bytes;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.StateDisk;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Forwards all calls to another storage, also those that a later release adds. Subclasses override what they change.
 */
public abstract class ForwardingStorage implements Storage {
    private final Storage storage;

    /** Forwards to this storage. */
    protected ForwardingStorage(Storage storage) {
        this.storage = Objects.requireNonNull(storage);
    }

    @Override
    public long storageId() {
        return storage.storageId();
    }

    @Override
    public List<String> groups() {
        return storage.groups();
    }

    @Override
    public Log log(String group) {
        return storage.log(group);
    }

    @Override
    public SnapshotStore snapshots(String group) {
        return storage.snapshots(group);
    }

    @Override
    public void write(List<GroupBatch> batches) throws IOException {
        storage.write(batches);
    }

    @Override
    public boolean hasSpace() {
        return storage.hasSpace();
    }

    @Override
    public void onSnapshotNeeded(Consumer<String> listener) {
        storage.onSnapshotNeeded(listener);
    }

    @Override
    public void onCompactionAdvised(Consumer<CompactionAdvice> listener) {
        storage.onCompactionAdvised(listener);
    }

    @Override
    public Optional<Damage> damage(String group) {
        return storage.damage(group);
    }

    @Override
    public void removeGroup(String group) throws IOException {
        storage.removeGroup(group);
    }

    @Override
    public void reuseGroup(String group, Supplier<Bytes> hardState) throws IOException {
        storage.reuseGroup(group, hardState);
    }

    @Override
    public void eraseDeleted(String group) throws IOException {
        storage.eraseDeleted(group);
    }

    @Override
    public Optional<Path> stateDirectory(String group) {
        return storage.stateDirectory(group);
    }

    @Override
    public StateDisk stateDisk() {
        return storage.stateDisk();
    }

    @Override
    public void close() throws IOException {
        storage.close();
    }
}
