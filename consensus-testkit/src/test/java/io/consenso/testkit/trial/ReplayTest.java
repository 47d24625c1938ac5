// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the command that repeats a run selects the module from the root of the build. */
class ReplayTest {
    @TempDir
    Path root;

    @ParameterizedTest
    @ValueSource(strings = {"lab", "tests/runtime", "integrations/shedlock", "examples/spring"})
    void namesAModuleByItsPathFromTheRoot(String module) throws IOException {
        project("", "<module>examples</module><module>" + module + "</module>");
        project("examples", "");

        assertThat(Replay.module(project(module, ""))).isEqualTo(options(module));
    }

    @Test
    void followsNestedListsOfModules() throws IOException {
        project("", "<module>services</module>");
        project("services", "<module>bank</module>");

        assertThat(Replay.module(project("services/bank", ""))).isEqualTo(options("services/bank"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<module>\r\n  bank\r\n</module>",
                "<module>./bank/</module>",
                "<module>bank/pom.xml</module>",
                "<subproject>bank</subproject>"
            })
    void readsEachSpellingOfAModule(String entry) throws IOException {
        project("", entry);

        assertThat(Replay.module(project("bank", ""))).isEqualTo(options("bank"));
    }

    @Test
    void namesNoModuleForASingleProject() throws IOException {
        assertThat(Replay.module(project("bank", ""))).isEmpty();
    }

    @Test
    void ignoresAProjectAboveThatDoesNotListTheModule() throws IOException {
        project("", "<module>banking</module><!--\n<module>bank</module> -->");
        project("bank", "<module>core</module>");

        assertThat(Replay.module(root.resolve("bank"))).isEmpty();
        assertThat(Replay.module(project("bank/core", ""))).isEqualTo(options("core"));
    }

    private Path project(String path, String modules) throws IOException {
        Path directory = Files.createDirectories(root.resolve(path));
        Files.writeString(directory.resolve("pom.xml"), "<project><modules>" + modules + "</modules></project>");
        return directory;
    }

    private static String options(String module) {
        return " -pl " + module + " -am -Dsurefire.failIfNoSpecifiedTests=false";
    }
}
