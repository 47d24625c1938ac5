// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.Bytes;
import io.consenso.Role;
import io.consenso.runtime.Replica;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Submits an empty command on the leader when a key is due, because log time advances only with commands. */
final class ExpiryTimer implements AutoCloseable {
    private static final long PERIOD_MILLIS = 20;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private CompletableFuture<Bytes> last = CompletableFuture.completedFuture(Bytes.EMPTY);

    ExpiryTimer(Replica replica, KvStore store) {
        var unused =
                thread.scheduleWithFixedDelay(() -> check(replica, store), 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void check(Replica replica, KvStore store) {
        if (store.nextExpiryMillis() <= System.currentTimeMillis()
                && last.isDone()
                && replica.status().role() == Role.LEADER) {
            last = replica.propose(new KvCommand(KvCommand.Op.TICK).encode());
        }
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
