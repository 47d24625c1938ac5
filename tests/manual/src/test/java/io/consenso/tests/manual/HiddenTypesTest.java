// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the Javadoc of each module hides the types that are marked as internal, and no others. */
class HiddenTypesTest {
    /** Signatures of documented types name these. */
    private static final List<String> SHOWN =
            List.of("ListOperator.java", "MemberSetup.java", "NamedTable.java", "TracedFrame.java");

    private static final Pattern PUBLIC_TYPE = Pattern.compile("(?m)^ *public (\\w+ )*(class|record|interface|enum) ");
    private static final Pattern TAG = Pattern.compile("(?m)\\* @hidden$");

    @Test
    void exactlyTheInternalTypesAreHidden() throws IOException {
        List<String> hiddenOrShown = filesWhere(HiddenTypesTest::isHidden);
        hiddenOrShown.addAll(SHOWN);
        assertThat(hiddenOrShown).containsExactlyInAnyOrderElementsOf(filesWhere(text -> text.contains("\n@Internal")));
    }

    /** A nested type does not inherit the tag. */
    @Test
    void theirNestedTypesAreHiddenToo() throws IOException {
        assertThat(filesWhere(text -> isHidden(text)
                        && TAG.matcher(text).results().count()
                                < PUBLIC_TYPE.matcher(text).results().count()))
                .isEmpty();
    }

    private static boolean isHidden(String source) {
        return source.contains("\n * @hidden");
    }

    private static List<String> filesWhere(Predicate<String> condition) throws IOException {
        List<String> names = new ArrayList<>();
        for (Path sources : LoggersTest.sourceFolders()) {
            try (Stream<Path> files = Files.walk(sources)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (condition.test(Files.readString(file))) {
                        names.add(String.valueOf(file.getFileName()));
                    }
                }
            }
        }
        return names;
    }
}
