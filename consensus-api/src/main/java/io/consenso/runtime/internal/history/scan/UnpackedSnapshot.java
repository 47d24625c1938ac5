// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.scan;

import io.consenso.WaitingTimer;
import io.consenso.internal.disk.ReservedRows;
import io.consenso.runtime.internal.files.FileList;
import io.consenso.runtime.internal.files.ListedFile;
import io.consenso.runtime.internal.timer.Timers;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.Format;
import io.consenso.runtime.proto.SnapshotHeader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/** A snapshot outside of any replica: its header, and a directory with its files. */
public final class UnpackedSnapshot {
    private static final int STEP_BYTES = 1 << 20;

    private final SnapshotHeader header;
    private @Nullable Timers timers;

    /** Reads the verified content of a snapshot into an empty directory. That stays empty if the state is a stream. */
    public UnpackedSnapshot(InputStream content, Path directory) throws IOException {
        SnapshotHeader read = SnapshotHeader.parseDelimitedFrom(content);
        if (read == null) {
            throw new IOException("the snapshot is empty");
        } else if (EntryCodec.fromProto(read.getVersion()).library() > Format.NEWEST) {
            throw new IOException("the snapshot has a newer version of the library; use a newer build");
        }
        header = read.toBuilder().clearFeed().build();
        if (header.hasDirectory()) {
            for (ListedFile file : FileList.read(content).files()) {
                // RocksDB has no folders. Creating none also lets another thread delete the directory for good.
                boolean isKept = file.kind() != ListedFile.Kind.EMPTY_DIRECTORY
                        && !file.name().contains("/");
                try (OutputStream out = isKept
                        ? Files.newOutputStream(directory.resolve(file.name()))
                        : OutputStream.nullOutputStream()) {
                    copy(content, file, out);
                }
            }
        }
    }

    private static void copy(InputStream content, ListedFile file, OutputStream out) throws IOException {
        var checked = new CheckedOutputStream(out, new CRC32C());
        for (long left = file.length(); left > 0; left -= STEP_BYTES) {
            checked.write(content.readNBytes((int) Math.min(left, STEP_BYTES)));
        }
        if ((int) checked.getChecksum().getValue() != file.checksum()) {
            throw new IOException("the file " + file.name() + " of the snapshot is damaged");
        }
    }

    /**
     * Returns the next timers by name.
     *
     * @param rows those in the files, or null if these have no tables
     */
    public List<WaitingTimer> timers(@Nullable ReservedRows rows, String prefix, @Nullable String after) {
        if (timers == null) {
            timers = Timers.ofSnapshot(header, rows);
        }
        return timers.page(prefix, after);
    }
}
