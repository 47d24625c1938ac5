// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.codec;

import io.consenso.spi.Surroundings;

/**
 * Makes the codecs for JSON behave as in version 4 of the library: they omit every empty field, and decode a singleton as
 * a new instance. That changes some values, but the replay of an old log must give the outcomes that its writer has computed.
 * The mode belongs to a call instead of a codec, because groups share codecs and applications call them directly.
 */
public final class LegacyEncoding {
    private enum Mode {
        REPLAY,
        LOOKUP
    }

    private static final ScopedValue<Mode> MODE = ScopedValue.newInstance();

    private static volatile boolean hasDiffered;

    private LegacyEncoding() {}

    /** Returns whether the calling code must use the legacy encoding. */
    public static boolean isActive() {
        return MODE.isBound();
    }

    /** Returns whether the calling code runs inside {@link #callForLookup}. */
    public static boolean isLookup() {
        return MODE.isBound() && MODE.get() == Mode.LOOKUP;
    }

    /** Records that a codec has encoded a value for which the legacy encoding has other bytes. */
    public static void noteDifference() {
        hasDiffered = true;
    }

    /**
     * Returns whether any codec in this JVM has met such a value. Until then, a table need not look for a row under the legacy
     * encoding of its key.
     */
    public static boolean hasDiffered() {
        return hasDiffered;
    }

    /** Runs code with the legacy encoding. The codecs warn of values that it changes. */
    public static <T, E extends Exception> T call(Surroundings.Call<T, E> code) throws E {
        return ScopedValue.where(MODE, Mode.REPLAY).call(code::call);
    }

    /** Runs code that encodes a key to look for a row which an old log has written. No value is lost, so the codecs do not warn. */
    public static <T, E extends Exception> T callForLookup(Surroundings.Call<T, E> code) throws E {
        return ScopedValue.where(MODE, Mode.LOOKUP).call(code::call);
    }
}
