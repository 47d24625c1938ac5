// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.file;

/** Waits for the threads of a storage. */
public final class Threads {
    private Threads() {}

    /** Returns when the thread has ended, also if the caller is interrupted. Runs {@code urge} again and again until then. */
    public static void awaitEnd(Thread thread, Runnable requestStop) {
        boolean isInterrupted = false;
        while (thread.isAlive()) {
            requestStop.run();
            try {
                thread.join(10);
            } catch (InterruptedException _) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
