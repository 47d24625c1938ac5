// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.codec;

import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the exception of a row that could not be decoded. The exception cannot be wrapped, because
 * applications catch it, and its class is part of logged outcomes. Nor can it carry a suppressed exception as a mark,
 * because those that the JVM preallocates ignore it.
 */
public final class DecodingFailures {
    private static final int CAUSES_MAX = 16;
    /** The state machine stands between the table that fails and the caller that asks, so this cannot be an argument. */
    private static final ScopedValue<DecodingFailures> CURRENT = ScopedValue.newInstance();

    private @Nullable Throwable last;

    /** Returns the exception, and records it if a caller watches. Use it only where a failed call leaves the state unchanged. */
    public static RuntimeException mark(RuntimeException failure) {
        if (CURRENT.isBound()) {
            CURRENT.get().last = failure;
        }
        return failure;
    }

    /** Runs calls of the state machine, and records the failures that they have on this thread. */
    public <T> T watch(Supplier<T> calls) {
        return ScopedValue.where(CURRENT, this).call(calls::get);
    }

    /** Forgets the last failure. The JVM may throw the same instance for another reason. */
    public void clear() {
        last = null;
    }

    /** Returns whether the last failure is the exception or one of its causes. */
    @SuppressWarnings("ReferenceEquality") // an exception may override equals
    public boolean hasCaused(Throwable thrown) {
        return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(cause -> cause == last);
    }
}
