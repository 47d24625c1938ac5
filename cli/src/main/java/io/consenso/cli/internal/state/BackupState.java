// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal.state;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.WaitingTimer;
import io.consenso.runtime.internal.history.scan.UnpackedSnapshot;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.internal.state.inspect.CopiedState;
import io.consenso.storage.rocksdb.proto.TableReply;
import io.consenso.storage.rocksdb.proto.TableRequest;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state in the backup of one group. Its files are unpacked until it is closed, or a signal ends the process. */
public final class BackupState implements StateSource, Closeable {
    private static final int HEADER_BYTES = 32;

    private final Thread atExit = new Thread(this::deleteAtExit, "consenso-unpacked-backup");
    private final Path directory;
    private final UnpackedSnapshot snapshot;
    private final @Nullable CopiedState files;

    /** Unpacks a verified backup into a new directory within the parent, which only this user can read. */
    public BackupState(InputStream backup, Path parent) throws IOException {
        directory = Files.createTempDirectory(parent, "consenso-state-");
        try {
            Runtime.getRuntime().addShutdownHook(atExit);
            backup.skipNBytes(HEADER_BYTES);
            snapshot = new UnpackedSnapshot(backup, directory);
            files = CopiedState.isIn(directory) ? new CopiedState(directory) : null;
        } catch (IOException e) {
            delete();
            throw new IOException(
                    ForeignText.reason(e).contains("Bad table magic number")
                            ? "the files of this backup need your tuneTable; restore it, and read the running group"
                            : "cannot unpack the backup in " + parent + " (--temp-dir): " + e.getMessage(),
                    e);
        } catch (RuntimeException | Error e) {
            delete();
            throw e;
        }
    }

    @Override
    public TableReply ask(TableRequest request) throws IOException {
        if (files == null) {
            throw new IOException(
                    "the backup has no tables: it does not contain the files of a RocksStateMachine. A state"
                            + " in the heap shows only its timers");
        }
        return TableReply.parseFrom(files.tables()
                .inspect(Bytes.wrap(request.toByteArray()), Integer.MAX_VALUE)
                .asByteBuffer());
    }

    @Override
    public List<WaitingTimer> timers(String prefix, @Nullable String after) {
        return snapshot.timers(files == null ? null : files.reservedRows(), prefix, after);
    }

    @Override
    public void close() throws IOException {
        if (files != null) {
            files.close();
        }
        delete();
    }

    private synchronized void delete() throws IOException {
        if (Files.exists(directory)) {
            // After a signal, other threads still create files under the former name.
            DurableFiles.deleteTree(Files.move(directory, Path.of(directory + ".deleted")));
        }
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException _) {
            // The process is ending.
        }
    }

    private void deleteAtExit() {
        try {
            delete();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
