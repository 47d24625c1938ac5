// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares the free space of the disk with {@link RocksOptions#freeBytesMin}, and logs each change. Thread-safe. */
final class FreeSpace {
    private static final Logger LOG = LoggerFactory.getLogger(RocksStorage.class);
    private static final long VALID_NANOS = Duration.ofMillis(100).toNanos();

    private final String name;
    private final DiskReserve mark;
    private volatile boolean isEnough = true;
    private volatile long measuredAtNanos = System.nanoTime() - VALID_NANOS;

    /** @param name the node and the directory, for log lines */
    FreeSpace(String name, DiskReserve mark) {
        this.name = name;
        this.mark = mark;
    }

    /** Returns a recent result of {@link #measure}. */
    boolean isEnough() {
        return System.nanoTime() - measuredAtNanos < VALID_NANOS ? isEnough : measure();
    }

    /** Returns whether enough space is free now. */
    synchronized boolean measure() {
        long free = mark.freeBytes().getAsLong();
        long resumeAt = mark.bytes() + mark.bytes() / 4;
        if (isEnough && free < mark.bytes()) {
            isEnough = false;
            LOG.warn(
                    "{} has only {} MiB free. This node accepts commands again when {} MiB are free; no restart is needed",
                    name,
                    free >> 20,
                    resumeAt >> 20);
        } else if (!isEnough && free >= resumeAt) {
            isEnough = true;
            LOG.info("{} has {} MiB free; this node accepts commands again", name, free >> 20);
        }
        measuredAtNanos = System.nanoTime();
        return isEnough;
    }
}
