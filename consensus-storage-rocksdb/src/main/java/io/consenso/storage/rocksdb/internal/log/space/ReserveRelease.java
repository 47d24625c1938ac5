// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.space;

import io.consenso.ForeignText;
import io.consenso.storage.rocksdb.internal.file.Logging;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;

/**
 * Lets an operator release the reserve, so that the application can delete data. The request is a file, which works for
 * all groups of a node, and needs neither a leader nor a port. Each request releases half of what is left, so it can be
 * repeated if other commands have taken the space. Guarded by the {@link SpaceBudget}.
 */
final class ReserveRelease {
    private static final Logger LOG = ForeignText.logger(Logging.NAME);
    private static final long LASTING_NANOS = Duration.ofHours(1).toNanos();
    private static final int HALVINGS_MAX = 8;

    private final String name;
    private final Path request;
    private int halvings;
    private long requestedAtNanos = System.nanoTime() - LASTING_NANOS;

    ReserveRelease(String name, Path directory) {
        this.name = name;
        request = directory.resolve("USE-RESERVE");
    }

    /** Takes a new request or ends the release, and returns how much of the reserve must stay free now. */
    long update(long reserveBytes, long freeBytes) {
        if (request.toFile().delete()) {
            halvings = Math.min(HALVINGS_MAX, halvings + 1);
            requestedAtNanos = System.nanoTime();
            LOG.warn("{} keeps only {} MiB in reserve; delete data now", name, (reserveBytes >> halvings) >> 20);
        } else if (isActive() && (freeBytes / 2 >= reserveBytes || !isRecent())) {
            halvings = 0;
            LOG.info("{} keeps its whole reserve again", name);
        }
        return reserveBytes >> halvings;
    }

    boolean isActive() {
        return halvings > 0;
    }

    /** Returns whether the application may still be deleting, even if the reserve is whole again. */
    boolean isRecent() {
        return System.nanoTime() - requestedAtNanos < LASTING_NANOS;
    }
}
