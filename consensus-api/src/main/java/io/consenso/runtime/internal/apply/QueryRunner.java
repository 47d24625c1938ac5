// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.apply;

import io.consenso.Bytes;
import io.consenso.ReplicatedState;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.request.LocalRequests;
import io.consenso.runtime.internal.request.Reads;
import io.consenso.spi.Surroundings;
import java.util.ArrayDeque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/** Answers queries when the state machine has applied the entries that they must see. Apply lane only. */
final class QueryRunner {
    private final ReplicatedState machine;
    private final LocalRequests requests;
    private final Reads reads;
    private final Callbacks callbacks;
    private final BooleanSupplier isEnding;
    private final PriorityQueue<Granted> granted = new PriorityQueue<>();

    private record Granted(long atIndex, Queue<Reads.Read> queries) implements Comparable<Granted> {
        @Override
        public int compareTo(Granted other) {
            return Long.compare(atIndex, other.atIndex);
        }
    }

    /** @param isEnding whether the state machine must not be called any more */
    QueryRunner(ReplicatedState machine, LocalRequests requests, Callbacks callbacks, BooleanSupplier isEnding) {
        this.machine = machine;
        this.requests = requests;
        reads = requests.reads();
        this.callbacks = callbacks;
        this.isEnding = isEnding;
    }

    void add(long atIndex, List<Reads.Read> queries) {
        granted.add(new Granted(atIndex, new ArrayDeque<>(queries)));
    }

    /** Answers the queries that wait for this index or a lower one. */
    void serveUpTo(long appliedIndex) {
        while (!granted.isEmpty() && granted.peek().atIndex() <= appliedIndex) {
            Queue<Reads.Read> queries = granted.remove().queries();
            requests.batch(() -> {
                // A future keeps its answer in memory, so each leaves the queue before the next is answered.
                for (Reads.Read read = queries.poll(); read != null; read = queries.poll()) {
                    answer(read);
                }
            });
        }
    }

    private void answer(Reads.Read read) {
        if (isEnding.getAsBoolean()) {
            refuse(read);
            return;
        }
        reads.leave(read);
        if (read.future().isDone()) {
            return;
        }
        Bytes reply;
        try {
            reply = read.runOn(machine);
        } catch (Throwable t) {
            Surroundings.isolate(() -> read.future().completeExceptionally(t));
            return;
        }
        Surroundings.isolate(() -> read.future().complete(reply));
    }

    private void refuse(Reads.Read read) {
        reads.leave(read);
        callbacks.fail(read.future(), ReplicaContext.closedFault());
    }

    /** Removes queries whose deadline passed while they waited for their index. */
    void dropLate(long nowNanos) {
        granted.removeIf(waiting -> {
            boolean isOver = waiting.queries().stream()
                    .allMatch(read -> read.isLate(nowNanos) || read.future().isDone());
            if (isOver) {
                waiting.queries().forEach(reads::leave);
            }
            return isOver;
        });
    }

    void refuseAll() {
        granted.forEach(waiting -> waiting.queries().forEach(this::refuse));
        granted.clear();
    }
}
