// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildsTest {
    @Test
    void anotherBuildGetsOnlyTheBenchmarkOfThisOne(@TempDir Path directory) throws IOException {
        List<String> command =
                new Builds("old=old.jar", "").command("consenso-raft@old", GroupsRun.class, List.of(), directory);
        Path classes = directory.resolve("classes");
        assertThat(command).containsSequence("-cp", classes + File.pathSeparator + "old.jar");
        assertThat(classes.resolve("io/consenso/lab/benchmark/GroupsRun.class")).exists();
        assertThat(classes.resolve("io/consenso/runtime")).doesNotExist();
    }

    /** The lab of a released build lacks the newer packages. */
    @Test
    void anotherBuildGetsEveryPackageThatTheBenchmarkUses(@TempDir Path directory) throws IOException {
        new Builds("old=old.jar", "").command("consenso-raft@old", SystemRun.class, List.of(), directory);
        Path classes = directory.resolve("classes");
        Pattern used = Pattern.compile("io/consenso/(lab|tests/processes)/[a-z]+/");
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                used.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .results()
                        .forEach(name -> assertThat(classes.resolve(name.group()))
                                .as("used by %s", file)
                                .isNotEmptyDirectory());
            }
        }
    }

    @Test
    void aSystemWithoutItsJarIsRefused() {
        Builds builds = new Builds("old=missing.jar", "");
        builds.require("consenso-paxos-plain");
        for (String system : List.of("consenso-raft@old", "consenso-raft@other", "sofa-jraft")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> builds.require(system))
                    .withMessageStartingWith(system + " needs a jar");
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> builds.require("ratis@old"))
                .withMessageStartingWith("no system");
    }
}
