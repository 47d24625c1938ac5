// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.codec;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.ForeignText;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the {@link LegacyEncoding} of each result of a codec that differs from it, as long as that result is in use. A
 * caller encodes a command before the version of the group is known, so the sender converts it. An older member would read
 * the empty fields, but lose them in its next snapshot, and then differ from the others.
 */
public final class DownConversion {
    private static final Map<Key, Bytes> LEGACY = new ConcurrentHashMap<>();
    private static final ReferenceQueue<Bytes> COLLECTED = new ReferenceQueue<>();
    private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

    private static volatile boolean isUsed;

    /** Compares by identity, because equal bytes may come from another codec. */
    private static final class Key extends WeakReference<Bytes> {
        private final int hash;

        Key(Bytes encoded) {
            super(encoded, COLLECTED);
            hash = System.identityHashCode(encoded);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return this == other || (other instanceof Key key && !refersTo(null) && key.refersTo(get()));
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    private DownConversion() {}

    /** Records the legacy encoding of these bytes. It must not be longer. */
    public static void register(Bytes encoded, Bytes legacy) {
        isUsed = true;
        for (Reference<?> key = COLLECTED.poll(); key != null; key = COLLECTED.poll()) {
            LEGACY.remove((Key) key);
        }
        LEGACY.put(new Key(encoded), legacy);
    }

    /** Returns false if every value so far has had the same bytes in both encodings. */
    public static boolean isUsed() {
        return isUsed;
    }

    public static boolean changes(Bytes encoded) {
        return isUsed && LEGACY.containsKey(new Key(encoded));
    }

    /** Returns the bytes that an older build would have sent. */
    public static Bytes convert(Bytes encoded) {
        Bytes legacy = isUsed ? LEGACY.get(new Key(encoded)) : null;
        if (legacy != null && !HAS_WARNED.getAndSet(true)) {
            ForeignText.logger(Codec.class)
                    .warn(
                            "A default replaces an empty field of a command. This ends when the group has version 5 of the library");
        }
        return legacy == null ? encoded : legacy;
    }
}
