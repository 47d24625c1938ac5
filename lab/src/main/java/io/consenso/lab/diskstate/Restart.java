// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import io.consenso.examples.LocalProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Measures how long a new process takes until its replica answers. The end of the process must not count: even {@link
 * Runtime#halt} waits for a running compaction of RocksDB.
 */
final class Restart {
    private static final String ANSWERED = "the replica has answered";
    private static final long WAIT_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

    private Restart() {}

    /** Returns the time from the start of a main class until it calls {@link #answered}, and kills its process. */
    static double seconds(Class<?> main, List<String> arguments, Path log) throws IOException, InterruptedException {
        Files.deleteIfExists(log);
        var process = new LocalProcess("a", LocalProcess.java(main, arguments), log);
        long began = System.nanoTime();
        process.start();
        try {
            while (!process.logLines().contains(ANSWERED)) {
                if (process.process().waitFor(10, TimeUnit.MILLISECONDS)
                        || System.nanoTime() - began > WAIT_NANOS_MAX) {
                    throw new IOException("the restart failed: " + process.logLines());
                }
            }
            return (System.nanoTime() - began) / 1e9;
        } finally {
            process.kill();
        }
    }

    /** Ends the measurement in the new process, and waits until that is killed. */
    static void answered() throws InterruptedException {
        System.out.println(ANSWERED);
        Thread.sleep(Long.MAX_VALUE);
    }
}
