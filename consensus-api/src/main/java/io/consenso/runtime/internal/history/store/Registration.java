// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import io.consenso.Bytes;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/** The object that announces a history. All of them are in one folder, so finding the groups lists no log. */
record Registration(String group, long beganMillis, long retentionMillis) {
    /** The groups are the escaped name and the two ids. */
    static final Pattern NAME = Pattern.compile("([a-z0-9_.-]*)_([0-9a-f]{1,16})-([0-9a-f]{1,16})");

    private static final int ESCAPED_LENGTH_MAX = 150;

    /** Returns a name that is valid and unique on every file system, even on one that ignores case. */
    static String escape(String group) {
        byte[] bytes = Bytes.ofUtf8(group).toArray();
        StringBuilder name = new StringBuilder();
        for (byte code : bytes) {
            boolean isPlain = (code >= 'a' && code <= 'z')
                    || (code >= '0' && code <= '9')
                    || (!name.isEmpty() && (code == '.' || code == '-'));
            name.append(
                    isPlain ? Character.toString(code) : "_" + HexFormat.of().toHexDigits(code));
        }
        return name.length() <= ESCAPED_LENGTH_MAX
                ? name.toString()
                : name.substring(0, ESCAPED_LENGTH_MAX) + "__" + UUID.nameUUIDFromBytes(bytes);
    }

    /** Returns the name of the group, or empty if it was shortened. */
    static Optional<String> unescape(String name) {
        return name.replaceAll("_[0-9a-f]{2}", "").contains("_")
                ? Optional.empty()
                : Optional.of(URLDecoder.decode(name.replace('_', '%'), StandardCharsets.UTF_8));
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
