// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import java.util.HexFormat;
import java.util.stream.Stream;

/**
 * A file of a snapshot that is a directory.
 *
 * @param name the path within the directory, with {@code /} as the separator
 * @param id a random number that the file keeps in all snapshots and on all replicas, as long as it is the same file
 * @param checksum the CRC-32C of the content
 */
public record ListedFile(String name, Kind kind, long id, long length, int checksum) {
    static final int NAME_BYTES_MAX = 1 << 10;

    /** The order of the constants is stored. */
    public enum Kind {
        MUTABLE,
        IMMUTABLE,
        EMPTY_DIRECTORY
    }

    /** Returns whether the name stays within its directory, and is the same in every locale. */
    static boolean isValid(String name) {
        return name.length() <= NAME_BYTES_MAX
                && name.chars().allMatch(code -> code >= ' ' && code <= '~' && code != '\\')
                && Stream.of(name.split("/", -1))
                        .noneMatch(part -> part.isEmpty() || part.equals(".") || part.equals(".."));
    }

    /** Returns the name under which the content is stored. Files with the same key have the same content. */
    String key() {
        return HexFormat.of().toHexDigits(id) + "-" + HexFormat.of().toHexDigits(checksum) + "-" + length;
    }
}
