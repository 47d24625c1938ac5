// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.coordination.service.proto.ChangeCounter;
import io.consenso.coordination.service.proto.CoordinationCommand;
import io.consenso.coordination.service.proto.CoordinationQuery;
import io.consenso.coordination.service.proto.CounterReply;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A linearizable 64-bit counter. It overflows like a {@code long} and does not depend on a lease. An operation takes at
 * most the {@code requestTimeout} of the replica.
 */
public final class Counter {
    private final CoordinationClient client;
    private final String name;

    Counter(CoordinationClient client, String name) {
        this.client = client;
        this.name = name;
    }

    /** Returns the current value. */
    public CompletableFuture<Long> get() {
        return client.query(
                CoordinationQuery.newBuilder().setCounter(name).build(),
                reply -> Refusals.accepted(reply).getCounter().getValue());
    }

    /** Adds the number and returns the new value. */
    public CompletableFuture<Long> add(long delta) {
        return change(ChangeCounter.newBuilder().setName(name).setOperand(delta), CounterReply::getValue);
    }

    /** Sets the value if it is the expected one. Returns whether it was. */
    public CompletableFuture<Boolean> compareAndSet(long expected, long value) {
        return change(
                ChangeCounter.newBuilder().setName(name).setExpected(expected).setOperand(value),
                CounterReply::getChanged);
    }

    private <T> CompletableFuture<T> change(ChangeCounter.Builder change, Function<CounterReply, T> convert) {
        return client.propose(
                CoordinationCommand.newBuilder().setChangeCounter(change),
                reply -> convert.apply(Refusals.accepted(reply).getCounter()));
    }
}
