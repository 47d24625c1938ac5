// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.cluster;

import java.util.Locale;

/** Fails the checks of a scenario, and prints their results. */
public final class Checks {
    private Checks() {}

    /** Prints one line, the same in every locale. */
    @SuppressWarnings("AnnotateFormatMethod") // the annotation is no dependency of this module
    public static void print(String format, Object... arguments) {
        System.out.println(String.format(Locale.ROOT, format, arguments));
    }

    /** Throws {@link IllegalStateException} with this message unless the claim holds. */
    public static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalStateException(otherwise);
        }
    }
}
