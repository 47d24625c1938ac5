// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.change;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/**
 * The source of a build of {@link Shop}, on one line and with single spaces, so that its format does not matter.
 *
 * @param version the version that its code needs
 * @param removedReports the reports that it no longer offers
 */
record Build(String source, int version, Set<String> removedReports) {
    static final Build RELEASED = new Build(readShop(), 1, Set.of());

    private static String readShop() {
        try {
            return Files.readString(
                            Path.of("src/test/java", Shop.class.getName().replace('.', '/') + ".java"))
                    .replaceAll("//.*", "")
                    .replaceAll("\\s+", " ")
                    .replaceFirst("import ", "import com.fasterxml.jackson.annotation.*; import ");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces each occurrence of a text. In the replacement, {@code $0} stands for that text. */
    Build replace(String text, String replacement) {
        if (!source.contains(text)) {
            throw new IllegalArgumentException("the source of Shop does not contain: " + text);
        }
        return new Build(source.replace(text, replacement.replace("$0", text)), version, removedReports);
    }

    /** Replaces an expression, or a statement with its semicolon, but keeps the old one for version 1. */
    Build fromVersion2(String code, String replacement) {
        String choice = code.endsWith(";")
                ? "if (tables.version() < 2) { $0 } else { " + replacement + " }"
                : "(tables.version() < 2 ? $0 : " + replacement + ")";
        return replace(code, choice).withVersion(2);
    }

    Build declare(String member) {
        return replace("public Shop()", member + " $0");
    }

    /** Declares a table or an index with the name {@code NEXT}. */
    Build declareNext(String type, String value) {
        return declare("static final " + type + " NEXT = " + value + ";");
    }

    Build step(String call) {
        return replace("return steps;", "steps.add(MigrationStep." + call + "); $0")
                .withVersion(2);
    }

    Build withVersion(int needed) {
        return new Build(source, needed, removedReports);
    }

    Build withoutReport(String report) {
        return new Build(source, version, Set.of(report));
    }
}
