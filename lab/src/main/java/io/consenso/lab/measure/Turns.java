// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Lets processes work one at a time, in a fixed cycle. They share a file, which grows by a byte after each turn.
 *
 * @param place the position of this process in the cycle, from 0
 * @param count the number of processes
 */
public record Turns(Path file, int place, int count) {
    private static final long POLL_MILLIS = 50;

    /** Work for one turn. */
    public interface Work {
        void run() throws Exception;
    }

    /** Waits for the turn of this process, and runs the work. If one process fails, the parent must end the others. */
    public void take(Work work) throws Exception {
        while (count > 1 && taken() % count != place) {
            Thread.sleep(POLL_MILLIS);
        }
        work.run();
        Files.write(file, new byte[1], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private long taken() throws IOException {
        return Files.exists(file) ? Files.size(file) : 0;
    }
}
