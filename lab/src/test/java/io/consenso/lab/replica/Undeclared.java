// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.replica;

/** Throws checked exceptions without declaring them, as Kotlin, Scala and Lombok do. */
final class Undeclared {
    private Undeclared() {}

    static void raise(Exception checked) {
        Undeclared.<RuntimeException>pass(checked);
    }

    @SuppressWarnings("unchecked")
    private static <E extends Exception> void pass(Exception checked) throws E {
        throw (E) checked;
    }
}
