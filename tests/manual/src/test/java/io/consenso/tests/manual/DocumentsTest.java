// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Checks that each Java block of the documents compiles ({@link JavaBlocks}) or is a copy of a source ({@link Regions}).
 * {@code -Dconsenso.docs.rewrite=true} updates the copies.
 */
class DocumentsTest {
    private static final String BANK = "examples/src/test/java/io/consenso/examples/bank/CarelessBank.java";

    @Test
    void everyExampleCompilesWithoutDeprecatedApi() throws IOException {
        assertThat(JavaBlocks.problems(Page.all())).isEmpty();
    }

    @Test
    void copiesAreEqualToTheirSources() throws IOException {
        for (Page page : Page.all()) {
            if (Boolean.getBoolean("consenso.docs.rewrite")) {
                Files.writeString(Page.ROOT.resolve(page.name()), Regions.refresh(page));
            } else if (page.blocks().stream().anyMatch(Regions::isCopy)) {
                assertThat(page.text()).as(page.name()).isEqualTo(Regions.refresh(page));
            }
        }
    }

    @Test
    void theRegistryForPrometheusHasTheVersionOfTheBuild() {
        String version = Page.read("pom.xml").text().split("</?micrometer.version>", -1)[1];
        assertThat(Page.read("docs/operate/operating.md").text())
                .containsIgnoringWhitespaces("registry-prometheus</artifactId><version>" + version + "</version>");
    }

    @Test
    void reportsWrongExamplesWhereverTheyAre() throws IOException {
        Page page = new Page("page.md", """
                <!-- given int count; -->
                ```java
                replica.propose(Bytes.ofLong(count));
                ```
                - A list:
                  ```java
                  ReplicaOptions.builder().pendingCommandsMax(1);
                  ```
                > ~~~java
                > new Date(2000, 1, 1);
                > ~~~
                ```java
                import java.util.Map;
                class NeedsAnImport { List<String> names; }
                ```
                ```
                replica.close();
                ```
                ```Java
                int unchecked;
                ```

                    replica.close();
                ```java
                @SuppressWarnings("deprecation") Date date = new Date(2000, 1, 1);
                ```
                """);

        assertThat(JavaBlocks.problems(List.of(page)))
                .map(problem -> problem.split(":", -1)[1])
                .containsExactlyInAnyOrder("7", "10", "14", "16", "19", "23", "24");
    }

    @Test
    void reportsWrongCopies() {
        assertThat(Regions.refresh(copyOf(BANK + " careless")))
                .contains("class CarelessBank")
                .doesNotContain("outdated");
        assertThatThrownBy(() -> Regions.refresh(copyOf(BANK + " other"))).hasMessageContaining("no such region");
        assertThatThrownBy(() -> Regions.refresh(copyOf("docs/Bank.java careless")))
                .hasMessageContaining("does not compile");
        assertThatThrownBy(() -> Regions.refresh(
                        copyOf("tests/manual/src/test/java/io/consenso/tests/manual/DocumentsTest.java *")))
                .hasMessageContaining("deprecated API without a warning");
        assertThatThrownBy(() -> new Page("page.md", "```java\nopen();\n").blocks())
                .hasMessageContaining("not closed");
    }

    @Test
    void copiesAWholeFileOfANestedModule() {
        assertThat(Regions.refresh(copyOf("integrations/kubernetes/src/main/java/module-info.java *")))
                .contains("module io.consenso.kubernetes")
                .doesNotContain("outdated", "Copyright");
        assertThatThrownBy(() -> Regions.refresh(copyOf("lab/peers/src/main/java/Peer.java *")))
                .hasMessageContaining("does not compile");
    }

    private static Page copyOf(String region) {
        return new Page("page.md", "<!-- " + region + " -->\n```java\noutdated\n```\n");
    }
}
