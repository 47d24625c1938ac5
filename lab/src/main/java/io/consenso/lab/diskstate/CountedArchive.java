// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import io.consenso.Bytes;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.ArchivedHistory;
import io.consenso.spi.ArchiveStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/** An archive that counts the bytes that it is sent. */
final class CountedArchive implements ArchiveStore {
    private final ArchiveStore store;
    private final LongAdder bytes = new LongAdder();

    CountedArchive(String location) throws IOException {
        store = ArchiveStore.open(location);
    }

    double mebibytes() {
        return bytes.doubleValue() / (1 << 20);
    }

    /** Returns a reader of what the only group in this archive has uploaded. Waits until it has begun. */
    ArchivedHistory history() throws Exception {
        ArchiveBenchmark.await("the first upload", () -> bytes.sum() > 0);
        Archive archive = new Archive(store);
        return archive.histories(archive.groups().getFirst()).getFirst();
    }

    @Override
    public void put(String key, Bytes content) throws IOException {
        store.put(key, content);
        bytes.add(content.length());
    }

    @Override
    public Optional<Bytes> get(String key) throws IOException {
        return store.get(key);
    }

    @Override
    public List<String> list(String prefix, String after, int countMax) throws IOException {
        return store.list(prefix, after, countMax);
    }

    @Override
    public void delete(String key) throws IOException {
        store.delete(key);
    }

    @Override
    public void close() throws IOException {
        store.close();
    }
}
