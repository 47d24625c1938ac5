// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import java.io.IOException;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** The chunks of a part, in the folder of the snapshot that has uploaded them. */
record StoredPart(long uploadIndex, SnapshotPart part) {
    /** The groups are the name of the part and the index of its upload. */
    static final Pattern CHUNK = Pattern.compile("(" + Folder.NUMBER + "/[0-9a-f]{16}-[0-9a-f]{8}-\\d+)/\\d+");

    private static final Pattern DIGITS = Pattern.compile("\\d+");

    String name() {
        return Folder.number(uploadIndex) + "/" + HexFormat.of().toHexDigits(part.id()) + "-"
                + HexFormat.of().toHexDigits(part.checksum()) + "-" + part.length();
    }

    String chunkAt(long offset) {
        return name() + "/" + offset / Folder.OBJECT_BYTES;
    }

    int chunkBytesAt(long offset) {
        return (int) Math.min(Folder.OBJECT_BYTES, part.length() - offset);
    }

    boolean isComplete(Folder chunks) throws IOException {
        return (long) chunks.child(name()).list(DIGITS, "").all().size() * Folder.OBJECT_BYTES >= part.length();
    }
}
