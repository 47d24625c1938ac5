// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import io.consenso.Bytes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.OptionalLong;

/**
 * Defines the size of the store and compares it with {@code maxmemory}. The size depends only on the content, so all
 * replicas refuse the same commands. It estimates the heap of a 64-bit JVM with compressed references.
 *
 * <p>These numbers decide what logged commands do. Changing one needs a new {@link KvCommand#VERSION}.
 */
public final class MemoryLimit {
    /** The reply to a command that a full store refuses. */
    public static final Reply FULL = new Reply.Failure("OOM command not allowed when used memory > 'maxmemory'.");

    /** A leaf, its share of the trie, and the {@code Bytes} of key and value. */
    private static final int PAIR_BYTES = 96;

    /** A pair for the time, and an element of the tree of times. */
    private static final int EXPIRY_BYTES = 184;

    private static final int ARRAY_HEADER_BYTES = 16;

    /** G1 gives whole regions to an array that fills half of one. */
    private static final int REGION_BYTES = 1 << 20;

    private volatile Setting setting = Setting.NONE;

    /**
     * The limit and where it came from.
     *
     * @param bytes the limit, unsigned; 0 for no limit; empty until a command has set it
     * @param option the last {@code --maxmemory} that a leader has submitted
     */
    public record Setting(OptionalLong bytes, OptionalLong option) {
        public static final Setting NONE = new Setting(OptionalLong.empty(), OptionalLong.empty());

        public void writeTo(DataOutputStream out) throws IOException {
            out.writeLong(bytes.orElseThrow());
            out.writeBoolean(option.isPresent());
            out.writeLong(option.orElse(0));
        }

        public static Setting readFrom(DataInputStream in) throws IOException {
            OptionalLong bytes = OptionalLong.of(in.readLong());
            boolean hasOption = in.readBoolean();
            long option = in.readLong();
            return new Setting(bytes, hasOption ? OptionalLong.of(option) : OptionalLong.empty());
        }
    }

    public static long ofPair(Bytes key, Bytes value) {
        return PAIR_BYTES + ofArray(key) + ofArray(value);
    }

    public static long ofExpiry(Bytes key) {
        return EXPIRY_BYTES + ofArray(key);
    }

    private static long ofArray(Bytes content) {
        long bytes = ARRAY_HEADER_BYTES + (long) content.length();
        long unit = bytes > REGION_BYTES / 2 ? REGION_BYTES : Long.BYTES;
        return (bytes + unit - 1) & -unit;
    }

    /** Returns the length up to which an array of this length can grow without needing a further region. */
    static int longestInSameRegions(int length) {
        int bytes = ARRAY_HEADER_BYTES + length;
        int unit = bytes > REGION_BYTES / 2 ? REGION_BYTES : REGION_BYTES / 2;
        return ((bytes + unit - 1) & -unit) - ARRAY_HEADER_BYTES;
    }

    /** Any thread. */
    public Setting setting() {
        return setting;
    }

    public void restore(Setting restored) {
        setting = restored;
    }

    /** Returns whether the store is past its limit. As in Redis, the write that crosses the limit is accepted. */
    public boolean isExceededBy(long usedBytes) {
        long limit = setting.bytes().orElse(0);
        return limit > 0 && usedBytes > limit;
    }

    /** Returns whether a key may get its first time to live. That frees memory later, so it may exceed the limit. */
    public boolean admitsExpiry(long usedBytes, Bytes key) {
        return !isExceededBy((usedBytes + ofExpiry(key) - REGION_BYTES) / 5 * 4);
    }

    public void set(long bytes) {
        setting = new Setting(OptionalLong.of(bytes), setting.option());
    }

    /** Sets the limit if the option has changed. So a new leader with the same option does not undo CONFIG SET. */
    public void setByOption(long bytes) {
        if (!setting.option().equals(OptionalLong.of(bytes))) {
            setting = new Setting(OptionalLong.of(bytes), OptionalLong.of(bytes));
        }
    }

    /** Sets the first limit. A store that is already larger still accepts writes. */
    public void setByDefault(long bytes, long usedBytes) {
        if (setting.bytes().isEmpty()) {
            set(Math.max(bytes, usedBytes + usedBytes / 4));
        }
    }
}
