// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import io.consenso.examples.kv.Kv;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A node that reads all files of its own data directory every second, like an application that makes backups. Each time
 * it closes a file, the kernel releases the POSIX locks of the process on this file.
 */
public final class BackedUpNode {
    static final String DONE = "backup: files read: ";

    private BackedUpNode() {}

    /** The arguments are those of {@link Kv}. */
    public static void main(String[] args) {
        Path data = Path.of(args[List.of(args).indexOf("--data") + 1]);
        Thread backup = new Thread(() -> repeat(data), "backup");
        backup.setDaemon(true);
        backup.start();
        Kv.main(args);
    }

    private static void repeat(Path data) {
        try {
            while (true) {
                TimeUnit.SECONDS.sleep(1);
                System.out.println(DONE + readAll(data));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static int readAll(Path directory) {
        int count = 0;
        try (Stream<Path> found = Files.list(directory)) {
            for (Path path : found.toList()) {
                if (Files.isDirectory(path)) {
                    count += readAll(path);
                } else if (Files.isRegularFile(path)) {
                    count += read(path);
                }
            }
        } catch (IOException _) {
            // The directory does not exist yet or was deleted.
        }
        return count;
    }

    private static int read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            in.transferTo(OutputStream.nullOutputStream());
            return 1;
        } catch (IOException _) {
            return 0;
        }
    }
}
