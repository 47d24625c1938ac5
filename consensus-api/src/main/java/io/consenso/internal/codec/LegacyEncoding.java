// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.codec;

import io.consenso.spi.Surroundings;
import org.jspecify.annotations.Nullable;

/**
 * Makes the codecs for JSON behave as in version 4 of the library: they omit every empty field, and decode a singleton as
 * a new instance. That changes some values, but a replica must compute the same outcomes as older members and as its own
 * log. The mode belongs to a thread, because groups share codecs and applications call them directly.
 */
public final class LegacyEncoding {
    private enum Mode {
        STORES,
        COMPARES
    }

    /** Holds no class of the library while it is off, because threads may outlive its class loader. */
    private static final ThreadLocal<@Nullable Mode> MODE = new ThreadLocal<>();

    private LegacyEncoding() {}

    public static boolean isActive() {
        return MODE.get() != null;
    }

    public static boolean isOnlyCompared() {
        return MODE.get() == Mode.COMPARES;
    }

    /** Runs code with the legacy encoding. The codecs warn of values that it changes. */
    public static <T, E extends Exception> T call(Surroundings.Call<T, E> code) throws E {
        return callIn(Mode.STORES, code);
    }

    /** Runs code whose bytes are only compared with those of older builds, so that no value is lost. */
    public static <T, E extends Exception> T callToCompare(Surroundings.Call<T, E> code) throws E {
        return callIn(Mode.COMPARES, code);
    }

    private static <T, E extends Exception> T callIn(Mode mode, Surroundings.Call<T, E> code) throws E {
        Mode before = MODE.get();
        MODE.set(mode);
        try {
            return code.call();
        } finally {
            MODE.set(before);
        }
    }
}
