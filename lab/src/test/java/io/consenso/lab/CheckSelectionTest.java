// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Tests that the profiles of the build lose no test, and that {@code .ci/changed} selects the right ones. */
class CheckSelectionTest {
    private static final Path ROOT = Path.of("..");

    @Test
    void eachModuleIsListedOnce() throws IOException {
        assertThat(modules()).contains("lab").doesNotHaveDuplicates();
    }

    @Test
    void aModuleThatVerifyLeavesOutRunsItsShortTestsAmongTheRemainingOnes() throws IOException {
        for (String module : modules()) {
            String pom = Files.readString(ROOT.resolve(module).resolve("pom.xml"));
            assertThat(pom.contains("<remaining.tags>!long<")).as(module).isEqualTo(pom.contains("<skipTests>"));
        }
    }

    @Test
    void aPageSelectsOnlyTheTestsOfTheManual() throws Exception {
        assertThat(selectedBy("docs/learn/concepts.md", 0)).isEqualTo("modules: tests/manual\n");
    }

    @Test
    void aMainSourceSelectsItsModuleAndAllThatDependOnIt() throws Exception {
        assertThat(selectedBy("consensus-raft/src/main/java/io/consenso/raft/Raft.java", 0))
                .contains("format: ", "analysis: ", "mutants: ")
                .containsPattern("modules: cli consensus-raft .* examples/jobs .* tests/runtime")
                .doesNotContain("consensus-api", "consensus-paxos");
    }

    @Test
    void aTestClassSelectsItself() throws Exception {
        String self = "lab/src/test/java/io/consenso/lab/CheckSelectionTest.java";

        assertThat(selectedBy(self, 0)).contains("classes: " + self).doesNotContain("modules: ");
    }

    @Test
    void aSharedFixtureSelectsTheModulesThatUseIt() throws Exception {
        assertThat(selectedBy("tests/fixtures/src/main/java/io/consenso/tests/fixtures/Seeds.java", 0))
                .containsPattern("modules: .*consensus-paxos .*tests/runtime");
    }

    @Test
    void aFileSelectsTheTestsThatReadItsFolderOrLoadItThroughAFixture() throws Exception {
        assertThat(selectedBy("docs/operate/administration.md", 0)).containsPattern("classes: .*/GuideTest");
        assertThat(selectedBy("consensus-storage-rocksdb/src/test/native/faultydisk.c", 0))
                .containsPattern("classes: .*/PowerLossTest");
    }

    @Test
    void aLongCheckIsNamed() throws Exception {
        assertThat(selectedBy("lab/tla/checks.txt", 0)).contains("too long to run here: lab/check models");
    }

    @Test
    void aMisspeltFileIsRefused() throws Exception {
        assertThat(selectedBy("docs/learn/concept.md", 2)).contains("is not an option or a file");
    }

    private static String selectedBy(String file, int exitCode) throws IOException, InterruptedException {
        Process script = new ProcessBuilder("bash", ".ci/changed", "--list", file)
                .directory(ROOT.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(script.getInputStream().readAllBytes(), UTF_8);
        assertThat(script.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }

    private static List<String> modules() throws IOException {
        String pom = Files.readString(ROOT.resolve("pom.xml"));
        return Pattern.compile("<module>(.*)</module>")
                .matcher(pom)
                .results()
                .map(module -> module.group(1))
                .toList();
    }
}
