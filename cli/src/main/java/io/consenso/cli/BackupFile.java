// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.runtime.Backup;
import io.consenso.storage.rocksdb.DurableFiles;
import java.io.FileOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** The file of a backup. Writing and reading it show their progress. */
record BackupFile(Path path) {
    /** Consumes a backup. */
    interface Reader<T> {
        T read(InputStream in) throws IOException;
    }

    /**
     * Writes a backup under a name of its own, and reads it again. Only then replaces the file, durably. So backups to
     * the same file may overlap.
     */
    Backup replace(Function<OutputStream, Backup> source) throws IOException {
        if (Files.isDirectory(path)) {
            throw new IllegalArgumentException(path + " is a directory; name a file");
        }
        try (PartialFile partial = new PartialFile(path)) {
            Backup backup = write(partial.path(), source);
            new BackupFile(partial.path()).verify();
            partial.commit();
            return backup;
        }
    }

    private Backup write(Path partial, Function<OutputStream, Backup> source) throws IOException {
        try (Progress progress = new Progress("writing " + path);
                FileOutputStream out = new FileOutputStream(partial.toFile())) {
            progress.step("writing " + path, partial.toFile()::length);
            Backup backup = source.apply(out);
            DurableFiles.sync(out.getFD(), partial);
            return backup;
        }
    }

    /** Reads the whole file. Throws if it is no intact backup. */
    Backup.Description verify() throws IOException {
        return read("checking", Backup::verify);
    }

    <T> T read(String activity, Reader<T> reader) throws IOException {
        AtomicLong done = new AtomicLong();
        try (Progress progress = new Progress(activity + " " + path);
                InputStream file = Files.newInputStream(path)) {
            progress.step(activity + " " + path, done::get);
            return reader.read(new FilterInputStream(file) {
                @Override
                public int read(byte[] target, int offset, int bytesMax) throws IOException {
                    int bytes = super.read(target, offset, bytesMax);
                    done.addAndGet(Math.max(0, bytes));
                    return bytes;
                }
            });
        }
    }
}
