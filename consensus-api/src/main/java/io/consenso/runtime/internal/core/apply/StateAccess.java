// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.runtime.internal.core.request.ReplyGate;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.spi.Host;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** For the features that call the state machine or run on its lane. Apply lane only, unless a method says otherwise. */
public interface StateAccess extends AppliedState {
    /** Returns whether the state may be read now. */
    boolean mayRead();

    /** Lets all replies pass this gate, instead of leaving at once. Starting thread. */
    void replyThrough(ReplyGate gate);

    /** Runs a task that calls the state machine and may take long, never on the calling thread. Any thread. */
    void submitSlow(Runnable task);

    /** Returns whether a caller waits on this replica for a reply to a command of the entry. */
    boolean isAwaited(EntryCodec.Batch batch);

    /** Returns the views, if the state machine has any. Any thread. */
    Optional<Views> views();

    /** Returns the lane, for the tasks and timers of features. Any thread. */
    Host.Lane lane();

    /** Sets or removes the only interceptor. Call it on this lane, or before the start. */
    void intercept(@Nullable CallInterceptor interceptor);

    MachineCalls calls();

    /** Returns how many calls may have changed the state machine. The state of a witness never changes. */
    long changes();

    /**
     * Returns a count of the exceptions that have counted as bad input, but that a damaged file may have caused. It is
     * empty if the state has no files, or reports their errors itself.
     */
    Optional<LongSupplier> doubtfulRejections();

    ReplicationStyle replication();

    /** Sets what runs at the beginning of each task, when {@link #busySince} already shows it. Any thread. */
    void setBeforeTask(@Nullable Runnable listener);

    /** Stops this lane at once, and halts the replica. */
    void fail(Throwable cause);

    /** Halts the replica for a fault of the state. Any thread. */
    void reportFault(Throwable cause);
}
