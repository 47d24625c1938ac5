// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab;

import java.util.Locale;

/** Prints the results of a tool, the same in every locale. */
public final class Printout {
    private Printout() {}

    /** Prints one line. */
    @SuppressWarnings("AnnotateFormatMethod") // the annotation is no dependency of this module
    public static void print(String format, Object... arguments) {
        System.out.println(String.format(Locale.ROOT, format, arguments));
    }

    /** Prints a table under a heading, as Markdown. */
    public static void section(String title, Table table) {
        print("## %s%n%n%s", title, table.markdown());
    }
}
