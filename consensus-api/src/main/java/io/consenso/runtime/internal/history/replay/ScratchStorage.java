// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.replay;

import io.consenso.Bytes;
import io.consenso.SnapshotMeta;
import io.consenso.runtime.internal.files.StateFiles;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.StateDisk;
import io.consenso.spi.Storage;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/** A temporary directory with one snapshot and the files of one state. It syncs nothing, and closing it deletes it. */
final class ScratchStorage implements Storage, SnapshotStore, StateDisk {
    private final Path directory;
    private final Log log;
    private Optional<Stored> latest = Optional.empty();

    ScratchStorage(Path parent, Log log) throws IOException {
        this.log = log;
        directory = Files.createTempDirectory(parent, "consenso-replay-");
    }

    @Override
    public long storageId() {
        return 1;
    }

    @Override
    public Log log(String group) {
        return log;
    }

    @Override
    public void write(List<GroupBatch> batches) throws IOException {
        throw new IOException("a replay writes no log");
    }

    @Override
    public Optional<Path> stateDirectory(String group) {
        return Optional.of(directory.resolve("state"));
    }

    @Override
    public StateDisk stateDisk() {
        return this;
    }

    @Override
    public void sync(Path path) {}

    @Override
    public SnapshotStore snapshots(String group) {
        return this;
    }

    @Override
    public Optional<Stored> latest() {
        return latest;
    }

    @Override
    public InputStream open(Stored snapshot) throws IOException {
        return new FileInputStream(snapshotFile().toFile());
    }

    @Override
    public Bytes read(Stored snapshot, long offset, int bytesMax) throws IOException {
        try (InputStream in = open(snapshot)) {
            in.skipNBytes(offset);
            return Bytes.wrap(in.readNBytes(bytesMax));
        }
    }

    private Path snapshotFile() {
        return directory.resolve("snapshot");
    }

    @Override
    public Writing fetch(Stored expected) throws IOException {
        throw new IOException("a replay has no peers");
    }

    @Override
    public Writing create(SnapshotMeta meta) throws IOException {
        Path file = directory.resolve("snapshot.tmp");
        var out = new CheckedOutputStream(new FileOutputStream(file.toFile()), new CRC32C());
        return new Writing() {
            @Override
            public long position() {
                return file.toFile().length();
            }

            @Override
            public OutputStream out() {
                return out;
            }

            @Override
            public Stored commit() throws IOException {
                out.close();
                var stored =
                        new Stored(meta, position(), (int) out.getChecksum().getValue());
                Files.deleteIfExists(snapshotFile());
                Files.move(file, snapshotFile());
                latest = Optional.of(stored);
                return stored;
            }

            @Override
            public void close() throws IOException {
                out.close();
            }
        };
    }

    @Override
    public void close() throws IOException {
        StateFiles.delete(directory);
    }
}
