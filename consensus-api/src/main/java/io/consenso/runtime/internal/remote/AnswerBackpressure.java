// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.remote;

import io.consenso.PeerId;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.spi.MemoryBudget;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides whether there is room for an answer to a remote client. Thread-safe.
 *
 * <p>The length of an answer is known only after the query has run. If all queries ran, clients that do not read would
 * keep the state machine busy with answers that are dropped. So a client whose last answer found no room must have room
 * for that length before its next query runs. A few such queries run anyway, because their answers may be shorter.
 */
final class AnswerBackpressure {
    /** Shorter answers are sent without asking the transport for room. */
    private static final int SHORT_BYTES_MAX = 1 << 10;

    /** An answer can be refused after its client is forgotten, so the number of remembered clients needs a limit. */
    private static final int CLIENTS_MAX = 16_384;

    private static final int HEADER_BYTES = 256;
    private static final long PROBE_NANOS = Duration.ofMillis(20).toNanos();

    private final ReplicaContext context;
    private final Map<PeerId, Integer> refusedBytes = new ConcurrentHashMap<>();

    private volatile long probeAtNanos = Long.MIN_VALUE;

    /** Ends a query without its answer. */
    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final boolean isOverloaded;

        Refused(boolean isOverloaded) {
            super(null, null, false, false);
            this.isOverloaded = isOverloaded;
        }

        /** Returns whether the node lacks memory, and not only the queue of this client. */
        boolean isOverloaded() {
            return isOverloaded;
        }
    }

    AnswerBackpressure(ReplicaContext context) {
        this.context = context;
    }

    boolean hasRoom(PeerId client, int bytes) {
        return bytes <= SHORT_BYTES_MAX || context.transport().hasRoom(client, (long) bytes + HEADER_BYTES);
    }

    /** Throws {@link Refused} if the next query of this client should not run. */
    void requireForQuery(PeerId client) {
        Integer expected = refusedBytes.get(client);
        if (expected == null || hasRoom(client, expected)) {
            return;
        }
        long now = context.host().nanoTime();
        if (now < probeAtNanos) {
            throw refused(expected);
        }
        probeAtNanos = now + PROBE_NANOS;
    }

    /** Throws {@link Refused} if this answer cannot be sent. */
    void requireForAnswer(PeerId client, int bytes) {
        if (!hasRoom(client, bytes)) {
            if (refusedBytes.size() >= CLIENTS_MAX) {
                refusedBytes.clear();
            }
            refusedBytes.put(client, bytes);
            throw refused(bytes);
        }
        refusedBytes.remove(client);
    }

    void forget(PeerId client) {
        refusedBytes.remove(client);
    }

    private Refused refused(int bytes) {
        MemoryBudget budget = context.node().budget();
        MemoryBudget.Use use = MemoryBudget.Use.CLIENT_OUTPUT;
        return new Refused(budget.usedBytes(use) + bytes > budget.bytesMax(use) / 2);
    }
}
