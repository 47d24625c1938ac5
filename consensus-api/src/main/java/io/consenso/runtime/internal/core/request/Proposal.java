// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.internal.calls.Origin;
import io.consenso.internal.flow.SendQueue;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A command and the future for its reply. */
public final class Proposal implements SendQueue.Item {
    /** The future with one callback, and the other objects of a command. */
    private static final int COMMAND_COST_BYTES = 160;

    final Bytes command;
    final CompletableFuture<Bytes> future;
    final Origin origin;
    final @Nullable Condition condition;
    private final long deadlineNanos;

    /** At least 1 once the command has a sequence number. Loop lane only. */
    int sendings;

    /** Whether it has failed at its deadline, but still holds its place. Loop lane only. */
    boolean hasExpired;

    /** Decides whether a command may be sent, once the session is open. It must take no lock. */
    public interface Condition {
        Optional<ConsensusException> refusal();
    }

    public Proposal(
            Bytes command,
            CompletableFuture<Bytes> future,
            Origin origin,
            long deadlineNanos,
            @Nullable Condition condition) {
        this.command = command;
        this.future = future;
        this.origin = origin;
        this.deadlineNanos = deadlineNanos;
        this.condition = condition;
    }

    @Override
    public int bytes() {
        return command.length();
    }

    @Override
    public long deadlineNanos() {
        return deadlineNanos;
    }

    @Override
    public boolean isRenewal() {
        return origin.isRenewal();
    }

    long cost() {
        return (long) command.length() + COMMAND_COST_BYTES;
    }

    boolean isLate(long nowNanos) {
        return deadlineNanos - nowNanos <= 0;
    }
}
