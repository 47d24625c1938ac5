// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history;

import io.consenso.Bytes;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;

/** The object that announces a history. All of them are in one folder, so finding the groups lists no log. */
record Registration(String group, long beganMillis, long retentionMillis) {
    /** The groups are the escaped name and the two ids. */
    static final Pattern NAME = Pattern.compile("([a-z0-9_.-]*)_([0-9a-f]{1,16})-([0-9a-f]{1,16})");

    private static final int ESCAPED_LENGTH_MAX = 150;

    /** Returns a name that is valid and unique on every file system, even on one that ignores case. */
    static String escape(String group) {
        if (group.length() <= ESCAPED_LENGTH_MAX && group.matches("[a-z0-9][a-z0-9.-]*")) {
            return group;
        }
        String readable = group.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "-");
        return readable.substring(0, Math.min(readable.length(), ESCAPED_LENGTH_MAX)) + "_"
                + UUID.nameUUIDFromBytes(Bytes.ofUtf8(group).toArray());
    }

    static Registration read(ByteBuffer in) {
        return new Registration(Folder.readBytes(in).toUtf8(), in.getLong(), in.getLong());
    }

    void writeTo(DataOutputStream out) throws IOException {
        Folder.writeBytes(out, Bytes.ofUtf8(group));
        out.writeLong(beganMillis);
        out.writeLong(retentionMillis);
    }
}
