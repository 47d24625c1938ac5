// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.codec;

import java.lang.ref.WeakReference;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Recognizes the exception of a row that could not be decoded. The exception cannot be wrapped, because
 * applications catch it, and its class is part of logged outcomes. Nor can it carry a suppressed exception as a mark,
 * because those that the JVM preallocates ignore it.
 */
public final class DecodingFailures {
    private static final int CAUSES_MAX = 16;
    private static final ThreadLocal<WeakReference<Throwable>> LAST = new ThreadLocal<>();

    private DecodingFailures() {}

    /** Remembers and returns the exception. Use it only where a failed call leaves the state unchanged. */
    public static RuntimeException mark(RuntimeException failure) {
        LAST.set(new WeakReference<>(failure));
        return failure;
    }

    /** Forgets the last failure of this thread. The JVM may throw the same instance for another reason. */
    public static void clear() {
        LAST.remove();
    }

    /** Returns whether the last failure of this thread is the exception or one of its causes. */
    public static boolean hasCaused(Throwable thrown) {
        WeakReference<Throwable> last = LAST.get();
        return last != null
                && Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                        .limit(CAUSES_MAX)
                        .anyMatch(last::refersTo);
    }
}
