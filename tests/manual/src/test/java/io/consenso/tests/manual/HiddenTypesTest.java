// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the Javadoc of each module hides the types that are marked as internal, and no others. */
class HiddenTypesTest {
    /** Signatures of documented types name these. */
    private static final List<String> SHOWN =
            List.of("ListOperator.java", "MemberSetup.java", "NamedTable.java", "TracedFrame.java");

    @Test
    void exactlyTheInternalTypesAreHidden() throws IOException {
        List<String> hiddenOrShown = filesWithLine(" * @hidden");
        hiddenOrShown.addAll(SHOWN);
        assertThat(hiddenOrShown).containsExactlyInAnyOrderElementsOf(filesWithLine("@Internal"));
    }

    private static List<String> filesWithLine(String start) throws IOException {
        List<String> names = new ArrayList<>();
        for (Path sources : LoggersTest.sourceFolders()) {
            try (Stream<Path> files = Files.walk(sources)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (Files.readString(file).contains("\n" + start)) {
                        names.add(String.valueOf(file.getFileName()));
                    }
                }
            }
        }
        return names;
    }
}
