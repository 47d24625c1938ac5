// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.ForeignText;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.ArchiveStore;
import io.consenso.spi.Host;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;

/** Lets the groups of a node that have the same archive share its connections and threads. Thread-safe. */
public final class SharedArchives {
    private static final Logger LOG = ForeignText.logger(SharedArchives.class);
    private static final int LOG_LANES = 8;
    private static final int SNAPSHOT_LANES = 2;

    /** The advice of each group that this node leads, and whose archive has another live history. */
    public final Map<String, String> rivalAdvice = new ConcurrentHashMap<>();

    private final Host host;
    private final List<Shared> open = new ArrayList<>();

    /** One archive. Snapshots have their own queue, so that they never delay a log. */
    public static final class Shared {
        public final ArchiveStore store;
        public final WorkQueue logs;
        public final WorkQueue snapshots;
        private final Optional<String> location;
        private final Backoff warnings = Backoff.every(Duration.ofMinutes(1));
        private int users;

        private Shared(Host host, ReplicaOptions options) {
            location = options.archive();
            store = options.archiveStore()
                    .orElseGet(() -> ArchiveStore.open(options.archive().orElseThrow()));
            logs = new WorkQueue(host, "archive-log", LOG_LANES);
            snapshots = new WorkQueue(host, "archive-snapshot", SNAPSHOT_LANES);
        }

        private boolean isFor(ReplicaOptions options) {
            return location.isPresent()
                    ? location.equals(options.archive())
                    : options.archiveStore().equals(Optional.of(store));
        }

        /** Returns true once a minute, because all groups meet the same fault of the store. */
        public synchronized boolean mayWarn(long nowNanos) {
            return warnings.tryNow(nowNanos);
        }
    }

    SharedArchives(Host host) {
        this.host = host;
    }

    /** Returns the archive of these options. Throws {@link IllegalArgumentException} if its location is invalid. */
    public synchronized Shared acquire(ReplicaOptions options) {
        Shared shared = open.stream()
                .filter(known -> known.isFor(options))
                .findFirst()
                .orElseGet(() -> new Shared(host, options));
        if (shared.users++ == 0) {
            open.add(shared);
            if (shared.location.isPresent()) {
                LOG.info("the archive is at {}", shared.store);
            }
        }
        return shared;
    }

    /** Returns how many replicas have an archive. */
    public synchronized int users() {
        return open.stream().mapToInt(shared -> shared.users).sum();
    }

    /** Ends one use. The last one closes the store, unless that belongs to the application. */
    public void release(Shared shared) {
        synchronized (this) {
            if (--shared.users > 0) {
                return;
            }
            open.remove(shared);
        }
        shared.logs.close();
        shared.snapshots.close();
        try {
            if (shared.location.isPresent()) {
                shared.store.close();
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("closing the archive failed: {}", e.toString());
        }
    }
}
