// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.cli.internal.PartitionsBackup;
import io.consenso.cli.internal.Ranges;
import io.consenso.runtime.Backup;
import io.consenso.storage.rocksdb.DurableFiles;
import java.io.FileOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** The file of a backup. Writing and reading it show their progress. */
record BackupFile(Path path) {
    private static final int SKIPPED_BYTES_MAX = 64 << 10;

    /** Consumes a backup. */
    interface Reader<T> {
        T read(PushbackInputStream in) throws IOException;
    }

    /** Writes a backup. */
    interface Source<T> {
        T write(FileOutputStream out) throws IOException;
    }

    /**
     * Writes a backup under a name of its own, and reads it again. Only then replaces the file, durably. So backups to
     * the same file may overlap.
     */
    <T> T replace(Source<T> source) throws IOException {
        if (Files.isDirectory(path)) {
            throw new IllegalArgumentException(path + " is a directory; name a file");
        }
        try (PartialFile partial = new PartialFile(path)) {
            T backup = write(partial.path(), source);
            new BackupFile(partial.path()).verify();
            partial.commit();
            return backup;
        }
    }

    private <T> T write(Path partial, Source<T> source) throws IOException {
        try (Progress progress = new Progress("writing " + path);
                FileOutputStream out = new FileOutputStream(partial.toFile())) {
            progress.step("writing " + path, partial.toFile()::length);
            T backup = source.write(out);
            DurableFiles.sync(out.getFD(), partial);
            return backup;
        }
    }

    /**
     * What an intact file contains.
     *
     * @param partitions empty for the backup of one group
     */
    record Content(Optional<PartitionsBackup> partitions, List<Backup.Description> groups) {}

    /** Reads the whole file. Throws if it is no intact backup. */
    Content verify() throws IOException {
        return verify(all -> Ranges.all(all.count()));
    }

    /** Of a backup of partitions, checks only the selected ones. */
    Content verify(Function<PartitionsBackup, BitSet> selection) throws IOException {
        return read("checking", in -> {
            Optional<PartitionsBackup> all = PartitionsBackup.tryRead(in);
            return new Content(
                    all,
                    all.isPresent() ? all.get().verify(in, selection.apply(all.get())) : List.of(Backup.verify(in)));
        });
    }

    <T> T read(String activity, Reader<T> reader) throws IOException {
        AtomicLong done = new AtomicLong();
        try (Progress progress = new Progress(activity + " " + path);
                InputStream file = Files.newInputStream(path)) {
            progress.step(activity + " " + path, done::get);
            boolean maySeek = Files.isRegularFile(path);
            InputStream counted = new FilterInputStream(file) {
                @Override
                public long skip(long bytes) throws IOException {
                    return maySeek ? super.skip(bytes) : readNBytes((int) Math.min(bytes, SKIPPED_BYTES_MAX)).length;
                }

                @Override
                public int read(byte[] target, int offset, int bytesMax) throws IOException {
                    int bytes = super.read(target, offset, bytesMax);
                    done.addAndGet(Math.max(0, bytes));
                    return bytes;
                }
            };
            return reader.read(new PushbackInputStream(counted, PartitionsBackup.MAGIC_BYTES));
        }
    }
}
