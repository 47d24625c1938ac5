// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import io.consenso.Internal;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Ready;
import io.consenso.spi.Entry;
import io.consenso.spi.LogView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that a replica keeps a bounded number of bytes in memory while its disk hangs: the entries that the engine
 * wants to write minus those that are durable.
 *
 * @param <M> the engines' messages
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class UnsyncedBytes<M> implements EngineObserver<M> {
    private final long bytesMax;
    private final Map<PeerId, Unsynced> replicas = new HashMap<>();

    private static final class Unsynced {
        private final Deque<Write> writes = new ArrayDeque<>();
        private long bytes;
    }

    private record Write(long batch, long bytes) {}

    /** Creates the check with this bound for each replica. */
    public UnsyncedBytes(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    @Override
    public void booted(PeerId self, EngineFactory.Boot boot) {
        replicas.put(self, new Unsynced());
    }

    @Override
    public void persisted(PeerId self, long batch) {
        Unsynced unsynced = of(self);
        while (!unsynced.writes.isEmpty() && unsynced.writes.getFirst().batch <= batch) {
            unsynced.bytes -= unsynced.writes.removeFirst().bytes;
        }
    }

    @Override
    public void polled(PeerId self, Ready<M> ready, LogView log) {
        if (ready.persist().entries().isEmpty()) {
            return;
        }
        long bytes = 0;
        for (Entry entry : ready.persist().entries()) {
            // Multi-Paxos writes a bounded number of no-ops at once when the members change.
            bytes += entry.kind() == Entry.Kind.NOOP ? 0 : entry.size();
        }
        Unsynced unsynced = of(self);
        unsynced.writes.addLast(new Write(ready.batch(), bytes));
        unsynced.bytes += bytes;
        if (unsynced.bytes > bytesMax) {
            throw new AssertionError(
                    "unsynced bytes: " + self + " holds " + unsynced.bytes + " for its disk, the bound is " + bytesMax);
        }
    }

    private Unsynced of(PeerId self) {
        return replicas.computeIfAbsent(self, _ -> new Unsynced());
    }
}
