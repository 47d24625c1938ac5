// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PackageSizeTest {
    @ParameterizedTest
    @ValueSource(strings = {".", "../tests/coordination", "../tests/processes"})
    void noPackageHasMoreThanThirtyClasses(String module) throws IOException {
        try (Stream<Path> files = Files.walk(Path.of(module, "src", "main", "java"))) {
            Map<Path, Long> classes = files.filter(file -> file.toString().endsWith(".java"))
                    .filter(file -> !file.endsWith("package-info.java"))
                    .collect(Collectors.groupingBy(Path::getParent, Collectors.counting()));
            assertThat(classes)
                    .isNotEmpty()
                    .allSatisfy((place, count) ->
                            assertThat(count).as("classes in %s", place).isLessThanOrEqualTo(30));
        }
    }
}
