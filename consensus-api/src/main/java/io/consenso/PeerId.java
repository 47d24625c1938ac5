// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.regex.Pattern;

/**
 * The name of a replica, unique within its cluster. It is not an address.
 *
 * @param value 1 to 253 characters, like a host name: letters, digits, {@code .}, {@code _} and {@code -}
 */
public record PeerId(String value) implements Comparable<PeerId> {
    private static final Pattern FORM = Pattern.compile("[A-Za-z0-9._-]{1,253}");

    /** Throws {@link IllegalArgumentException} if the name is not valid. */
    public PeerId {
        if (!FORM.matcher(value).matches()) {
            throw new IllegalArgumentException("a peer id must have 1 to 253 letters, digits, '.', '_' or '-', but is "
                    + ForeignText.quoted(value));
        }
    }

    /** Creates a peer id. */
    public static PeerId of(String value) {
        return new PeerId(value);
    }

    // A record's own equals and hashCode are trees of method handles, which the JIT compiler expands at every use.
    @Override
    public boolean equals(Object other) {
        return other instanceof PeerId that && value.equals(that.value);
    }

    @Override
    public int hashCode() {
        return value.hashCode();
    }

    @Override
    public int compareTo(PeerId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
