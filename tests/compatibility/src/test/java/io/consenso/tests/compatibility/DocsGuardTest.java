// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shows that each part of {@link ReleasedDocsTest} can fail. */
class DocsGuardTest {
    private static final String CHANGELOG = """
            ## 0.9, not yet released

            - A feature.

            ### Action required

            - Use `consenso add`
              instead.

            ## 0.8.0

            ### Action required

            - An old step.
            """;

    @TempDir
    Path scratch;

    @Test
    void onlyRemovalsAndNewRequirementsAreDifferences() {
        List<String> frozen = List.of("kv", "kv --a", "kv --b VALUE", "kv requires --b");

        assertThat(OfferedList.compare(
                        frozen, Set.of("kv", "kv --a", "kv --b VALUE", "kv --c", "kv x", "kv x requires --y")))
                .isEmpty();
        assertThat(OfferedList.compare(frozen, Set.of("kv", "kv --a VALUE", "kv --b VALUE", "kv requires --a")))
                .containsExactly("kv --a", "kv requires --a");
    }

    @Test
    void aDifferenceMustBeListedAndMustExist() {
        var listed = Differences.parse("step: Do it.\n  commands: kv add*\n  chart: image\n");

        assertThat(listed.problems(OfferedList.COMMANDS, List.of("kv add", "kv add --at")))
                .isEmpty();
        assertThat(listed.problems(OfferedList.COMMANDS, List.of("kv add", "image")))
                .containsExactly("not listed: commands: image");
        assertThat(listed.problems(OfferedList.CHART, List.of())).containsExactly("stale: chart: image");
    }

    @Test
    void aDifferenceNeedsAStepAndAKnownKind() {
        for (String wrong : List.of(
                "  chart: image",
                "step: \n  chart: image",
                "step: Do it.\n\n  chart: image",
                "step: Do it.\n  charts: image",
                "step: Do it.\n  chart: *",
                "step: Do it.\n  code: no arrow")) {
            assertThatThrownBy(() -> Differences.parse(wrong), wrong).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void aStepMustBeAnActionOfTheNextRelease() {
        var listed = Differences.parse("""
                step: Use `consenso add` instead.
                  kv: redis addmember
                step: A feature.
                  kv: redis members
                step: An old step.
                  kv: redis transfer
                """);

        assertThat(listed.missingSteps(CHANGELOG, "0.8")).containsExactly("A feature.", "An old step.");
        assertThat(listed.missingSteps(CHANGELOG, "0.9")).hasSize(3);
        assertThat(listed.missingSteps(CHANGELOG, "0.7")).hasSize(3);
    }

    @Test
    void theApiHasOnlyNamesThatExistAndAreGiven() throws Exception {
        assertThat(OfferedApi.named(Set.of("ReplicaOptions", "archive", "noSuchOption", "NoSuchType")))
                .containsExactly(
                        "io.consenso.runtime.ReplicaOptions",
                        "io.consenso.runtime.ReplicaOptions archive",
                        "io.consenso.runtime.ReplicaOptions$Builder",
                        "io.consenso.runtime.ReplicaOptions$Builder archive");
    }

    @Test
    @Tag("process")
    void codeThatDoesNotCompileNeedsItsEdit() throws Exception {
        FrozenCode code = testWith("io.consenso.Bytes.ofText(\"a\");");

        assertThat(code.problems(List.of())).singleElement().asString().contains("does not compile", "ofText");
        assertThat(code.problems(edits("ofText => ofUtf8"))).isEmpty();
    }

    @Test
    @Tag("process")
    void codeThatFailsIsFound() throws Exception {
        assertThat(testWith("throw new Error(\"broken\");").problems(List.of()))
                .singleElement()
                .asString()
                .contains("fails", "broken");
        assertThat(new FrozenCode(Map.of("Empty.java", "class Empty {}"), scratch).problems(List.of()))
                .singleElement()
                .asString()
                .contains(FrozenRun.TOTAL + 0);
    }

    @Test
    @Tag("process")
    void anEditThatIsNotNeededIsStale() throws Exception {
        assertThat(testWith("int one;").problems(edits("one => two"))).containsExactly("stale: code: one => two");
    }

    @Test
    void freezingTakesEachBlockAndRefusesAFrameThatDoesNotFit() throws IOException {
        var docs = new UserDocs(Map.of("build/a.md", """
                <!-- given int count; -->
                ```java
                use(count);
                ```
                - A list:
                  ```java
                  import java.util.List;
                  class Whole {}
                  ```
                """));

        var code = DocumentedCode.of(
                Releases.CHECKOUT, docs, Map.of("F.java", "// block build/a.md use(\n// with count => 7\n"));

        assertThat(code.get("blocks/build_a.java")).contains("int count;", "use(count);");
        assertThat(code.get("blocks/build_a_2.java")).isEqualTo("import java.util.List;\nclass Whole {}\n");
        assertThat(code.get("frames/F.java")).isEqualTo("use(7);\n");
        for (String frame : List.of("// block build/a.md other(\n", "// block build/a.md use(\n// with size => 7\n")) {
            assertThatThrownBy(() -> DocumentedCode.of(Releases.CHECKOUT, docs, Map.of("F.java", frame)))
                    .hasMessageContaining("build/a.md");
        }
        assertThatThrownBy(() -> new UserDocs(Map.of("a.md", "~~~java\nuse(1);\n~~~\n")).javaBlocks("a.md"))
                .hasMessageContaining("unusual fence");
    }

    private FrozenCode testWith(String body) {
        return new FrozenCode(
                Map.of("ATest.java", "class ATest { @org.junit.jupiter.api.Test void runs() { " + body + " } }"),
                scratch);
    }

    private static List<Differences.Entry> edits(String edit) {
        return Differences.parse("step: Do it.\n  code: " + edit).of(Differences.CODE);
    }
}
