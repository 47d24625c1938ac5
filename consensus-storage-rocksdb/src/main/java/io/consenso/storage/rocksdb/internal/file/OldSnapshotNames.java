// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.file;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Reads the names that releases up to 0.2 gave to snapshot files. They have the digits of the writer's locale, in the file
 * name encoding of its process, and this process may have another one.
 */
public final class OldSnapshotNames {
    private static final String SUFFIX = ".snapshot";
    private static final int DIGITS = 20;

    private OldSnapshotNames() {}

    /**
     * Translates the digits of a name. In any script and encoding, they have equally many bytes, and their last bytes are
     * consecutive. The first digit of a name is a zero.
     */
    public static String inAscii(Path file) {
        if (isAscii(file)) {
            return String.valueOf(file.getFileName());
        }
        // Only the URI of a path shows its bytes.
        String uri = file.toUri().toASCIIString();
        String bytes = URLDecoder.decode(uri.substring(uri.lastIndexOf('/') + 1), StandardCharsets.ISO_8859_1);
        int width = (bytes.length() - SUFFIX.length() - 1) / (2 * DIGITS);
        if (width < 1) {
            return bytes;
        }
        StringBuilder name = new StringBuilder();
        for (int digit = 0; digit < 2 * DIGITS; digit++) {
            int last = (digit + 1) * width - 1 + digit / DIGITS;
            name.append((char) ('0' + bytes.charAt(last) - bytes.charAt(width - 1)));
        }
        return name.insert(DIGITS, '-').append(SUFFIX).toString();
    }

    private static boolean isAscii(Path file) {
        return String.valueOf(file.getFileName()).chars().allMatch(code -> code < 128);
    }

    /** Opens a file for reading, even if this process cannot spell its name. */
    public static RandomAccessFile open(Path file) throws IOException {
        if (isAscii(file) || file.toFile().exists()) {
            return new RandomAccessFile(file.toFile(), "r");
        }
        // A Path keeps the bytes of a name, but a File does not. A channel would be closed by an interrupt.
        try (PathAlias alias = PathAlias.of(file, OldSnapshotNames::isAscii)) {
            return new RandomAccessFile(alias.path().toFile(), "r");
        }
    }
}
