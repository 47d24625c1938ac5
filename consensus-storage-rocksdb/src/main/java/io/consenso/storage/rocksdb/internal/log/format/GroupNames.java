// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.format;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Encodes the names of groups, and names their snapshot directories. */
public final class GroupNames {
    private static final int SHOWN_MAX = 40;

    private GroupNames() {}

    /**
     * Returns the name in UTF-8. Throws {@link IllegalArgumentException} unless it has 1 to 128 characters and is valid
     * Unicode.
     */
    public static byte[] encode(String group) {
        if (group.isEmpty() || group.length() > 128) {
            throw new IllegalArgumentException(
                    "a group name must have 1 to 128 characters, this one has " + group.length());
        }
        byte[] name = group.getBytes(StandardCharsets.UTF_8);
        // An unpaired surrogate is encoded as '?', so two groups could get the same name.
        if (!new String(name, StandardCharsets.UTF_8).equals(group)) {
            throw new IllegalArgumentException("a group name must be valid Unicode, is '" + group + "'");
        }
        return name;
    }

    /** The first byte of the stored name if the group was removed. UTF-8 never contains this byte. */
    private static final byte REMOVED = (byte) 0xFF;

    public static byte[] encodeRemoved(String group) {
        byte[] name = encode(group);
        return ByteBuffer.allocate(1 + name.length).put(REMOVED).put(name).array();
    }

    /** Returns whether a stored name is that of a removed group. */
    public static boolean isRemoved(byte[] stored) {
        return stored.length > 0 && stored[0] == REMOVED;
    }

    public static String decode(byte[] stored) {
        int start = isRemoved(stored) ? 1 : 0;
        return new String(stored, start, stored.length - start, StandardCharsets.UTF_8);
    }

    /**
     * Returns the directory for a group's snapshots. The number makes it unique, and the name is for people who look at
     * it.
     */
    public static String directory(int number, String group) {
        String shown = group.substring(0, Math.min(group.length(), SHOWN_MAX));
        return number + "-" + shown.replaceAll("[^A-Za-z0-9._-]", "_");
    }
}
