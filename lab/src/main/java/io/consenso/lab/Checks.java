// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab;

/** Fails a check of a running group. */
public final class Checks {
    private Checks() {}

    /** Throws {@link IllegalStateException} with this message unless the claim holds. */
    public static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalStateException(otherwise);
        }
    }
}
