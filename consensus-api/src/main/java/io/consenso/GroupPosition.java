// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.Objects;

/**
 * A log index together with the history in which it counts. Pass it to {@link ReadMode#atLeast(GroupPosition)}, also in
 * another process: {@link #parse} reads what {@link #toString} returns.
 *
 * @param index 0 is the position before the first entry, which all histories share
 */
public record GroupPosition(GroupIdentity identity, long index) {
    /** The position before the first entry. */
    public static final GroupPosition ZERO = new GroupPosition(new GroupIdentity(0, 0), 0);

    /** Throws {@link IllegalArgumentException} if the index is negative. */
    public GroupPosition {
        Objects.requireNonNull(identity);
        if (index < 0) {
            throw new IllegalArgumentException("negative log index: " + index);
        }
    }

    /** Returns the position with this text. Throws {@link IllegalArgumentException} if it is none. */
    public static GroupPosition parse(String text) {
        String[] parts = text.strip().split("-", -1);
        String problem = "not a position of the form GROUP-HISTORY-INDEX: " + ForeignText.quoted(text);
        if (parts.length != 3) {
            throw new IllegalArgumentException(problem);
        }
        try {
            return new GroupPosition(
                    new GroupIdentity(Long.parseUnsignedLong(parts[0], 16), Long.parseUnsignedLong(parts[1], 16)),
                    Long.parseLong(parts[2]));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(problem, e);
        }
    }

    /** Returns a text of at most 53 letters, digits and hyphens, which fits into a header or a cookie. */
    @Override
    public String toString() {
        return identity + "-" + index;
    }
}
