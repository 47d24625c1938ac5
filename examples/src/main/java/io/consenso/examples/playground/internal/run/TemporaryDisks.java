// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.run;

import io.consenso.PeerId;
import io.consenso.examples.DirectoryTree;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.RocksStorage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Creates a temporary disk for each process that needs one. */
final class TemporaryDisks implements AutoCloseable {
    private final Map<PeerId, Storage> open = new ConcurrentHashMap<>();
    private @Nullable Path folder;

    /** Opens the disk of the process. It keeps its data when the process restarts. */
    synchronized Storage open(PeerId peer) {
        try {
            Path root = folder;
            if (root == null) {
                root = Files.createTempDirectory("playground");
                folder = root;
            }
            Storage storage = RocksStorage.at(root.resolve(peer.value())).open(peer);
            open.put(peer, storage);
            return storage;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Closes the disk of a stopped process. */
    synchronized void close(PeerId peer) {
        try {
            Storage storage = open.remove(peer);
            if (storage != null) {
                storage.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public synchronized void close() {
        List.copyOf(open.keySet()).forEach(this::close);
        Path root = folder;
        if (root == null) {
            return;
        }
        try {
            DirectoryTree.delete(root);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
