// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.algorithm;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.coordination.mutex.Mutex;
import io.consenso.coordination.mutex.MutexGrant;
import io.consenso.coordination.mutex.ReplicatedMutex;
import io.consenso.examples.Protocol;
import io.consenso.examples.playground.internal.run.Formula;
import io.consenso.examples.playground.internal.run.Journal;
import io.consenso.examples.playground.internal.run.ProcessContext;
import io.consenso.examples.playground.internal.run.ReplicatedService;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Mutual exclusion with a replicated queue. */
public record ReplicatedMutexKind(Protocol protocol) implements MutexKind {
    @Override
    public String title() {
        return "Mutual exclusion by a replicated queue, on " + protocol.word();
    }

    @Override
    public Mutex join(ProcessContext context) {
        ReplicatedService service = ReplicatedService.open(context, protocol);
        return new WithService(new ReplicatedMutex(service.coordination(), context.self()), service);
    }

    @Override
    public String describe(Bytes frame) {
        return ReplicatedService.describe(protocol, frame);
    }

    @Override
    public Set<String> chatter() {
        return ReplicatedService.CHATTER;
    }

    /** At first the replicas elect a leader. */
    @Override
    public boolean isBeginningDrawn() {
        return false;
    }

    /** There is no formula: commands that wait at the same time share their messages. */
    @Override
    public List<Formula> formulas(Journal journal, List<PeerId> granted, boolean hasFaults) {
        return List.of();
    }

    private record WithService(Mutex mutex, ReplicatedService service) implements Mutex {
        @Override
        public CompletableFuture<MutexGrant> acquire(String resource, Duration deadline) {
            return mutex.acquire(resource, deadline);
        }

        @Override
        public CompletableFuture<Void> release(MutexGrant grant) {
            return mutex.release(grant);
        }

        @Override
        public void close() {
            mutex.close();
            service.close();
        }
    }
}
