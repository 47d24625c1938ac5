// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import io.consenso.ForeignText;
import io.consenso.MappedFuture;
import io.consenso.spi.Surroundings;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports the application's calls of one handle, such as a replica, to a tracer. It is no part of the public API of the
 * handle, so {@link #of} finds it. Callers check {@link #isOn} first, so that an untraced call allocates nothing.
 */
public final class CallTracing {
    private static final Map<Class<?>, Function<Object, CallTracing>> FINDERS = new ConcurrentHashMap<>();

    private final String group;
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private volatile @Nullable Tracer tracer;

    /** Starts spans on the thread of the caller. */
    public interface Tracer {
        /** Returns what ends the span, given the failure of the call or null. */
        Consumer<@Nullable Throwable> start(String group, String operation);
    }

    public CallTracing(String group) {
        this.group = group;
    }

    /** Called once by each class of handles. */
    public static <H> void findWith(Class<H> type, Function<H, CallTracing> finder) {
        FINDERS.put(type, finder.compose(type::cast));
    }

    public static CallTracing of(Object handle) {
        Function<Object, CallTracing> finder = FINDERS.get(handle.getClass());
        if (finder == null) {
            throw new IllegalArgumentException(
                    "cannot observe a " + handle.getClass().getName()
                            + "; pass the Replica, Client, Partitions or PartitionClient behind it");
        }
        return finder.apply(handle);
    }

    public void setTracer(@Nullable Tracer wanted) {
        tracer = wanted;
    }

    /** Returns whether to trace this thread's call. The library's own polls and renewals would flood the traces. */
    public boolean isOn() {
        return tracer != null && LibraryCalls.originOf(null) == Origin.APPLICATION;
    }

    public <T> CompletableFuture<T> command(Supplier<CompletableFuture<T>> call) {
        return trace("command", call);
    }

    public <T> CompletableFuture<T> query(Supplier<CompletableFuture<T>> call) {
        return trace("query", call);
    }

    private <T> CompletableFuture<T> trace(String operation, Supplier<CompletableFuture<T>> call) {
        Surroundings.requireStack();
        Consumer<@Nullable Throwable> span = start(operation);
        if (span == null) {
            return call.get();
        }
        try {
            return MappedFuture.of(call.get(), value -> value, failure -> end(span, failure));
        } catch (RuntimeException | Error e) {
            end(span, e);
            throw e;
        }
    }

    private @Nullable Consumer<@Nullable Throwable> start(String operation) {
        Tracer current = tracer;
        try {
            return current == null ? null : current.start(group, operation);
        } catch (Throwable t) {
            warn(t);
            return null;
        }
    }

    private void end(Consumer<@Nullable Throwable> span, @Nullable Throwable failure) {
        try {
            span.accept(failure);
        } catch (Throwable t) {
            warn(t);
        }
    }

    private void warn(Throwable thrown) {
        if (!hasWarned.getAndSet(true)) {
            ForeignText.logger(CallTracing.class)
                    .warn("{}: an observation has failed. Calls continue, and this is logged only once", group, thrown);
        }
    }
}
