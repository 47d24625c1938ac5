// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the tutorial needs few types, and that the guides show one way for each job. */
class OneWayTest {
    private static final String OTHER_WAYS = "docs/reference/other-ways.md";

    /** These describe the other ways, or must be complete. */
    private static final Set<String> NO_GUIDES =
            Set.of(OTHER_WAYS, "CHANGELOG.md", "docs/reference/old-data.md", "docs/algorithms/replication-styles.md");

    @Test
    void theTutorialNeedsOnlyTheTwelveListedTypes() throws IOException {
        List<String> listed = Page.read("docs/learn/getting-started.md").rows("type").stream()
                .map(row -> row.cell("type"))
                .toList();

        assertThat(listed).hasSizeLessThanOrEqualTo(12);
        assertThat(UsedTypes.in(tutorial())).containsExactlyInAnyOrderElementsOf(listed);
    }

    @Test
    void aTypeCountsAlthoughItHasNoImportOrNoName() throws IOException {
        String longer = tutorial()
                .replace(
                        "System.in.read();",
                        "autopilot.replica().health().isReady(); io.consenso.runtime.ReplicaOptions.builder();");

        assertThat(UsedTypes.in(longer)).contains("io.consenso.Health", "io.consenso.runtime.ReplicaOptions");
    }

    @Test
    void aMethodCountsAlthoughItsClassIsNotNamed() {
        assertThat(mentions("autopilot.replica().found(members);", "Replica.found"))
                .isTrue();
        assertThat(mentions("replica.admin().transferLeadership(to);", "Replica.transferLeadership"))
                .isFalse();
    }

    @Test
    void noGuideNamesAnotherWay() throws IOException {
        List<String> names = Page.read(OTHER_WAYS).rows("other way").stream()
                .flatMap(row -> Stream.of(row.cell("other way").split(", with .*|, ")))
                .map(name -> name.replaceFirst(" of .*", ""))
                .toList();
        assertThat(names).contains("DiskState", "joinOrFound");

        assertThat(Page.all())
                .filteredOn(
                        page -> !NO_GUIDES.contains(page.name()) && !page.name().startsWith("docs/internals/"))
                .flatMap(page -> names.stream()
                        .filter(name -> mentions(page.text(), name))
                        .map(name -> page.name() + ": " + name)
                        .toList())
                .isEmpty();
    }

    /** A method of {@code Replica} also counts if it is called on a variable {@code replica}. */
    private static boolean mentions(String text, String name) {
        return Pattern.compile("(?<![\\w-])" + Pattern.quote(name) + "(?![\\w-])")
                .matcher(text.replaceAll("\\breplica(\\(\\))?\\.", "Replica."))
                .find();
    }

    private static String tutorial() {
        return Page.read("README.md").blocks().stream()
                .filter(block -> block.comment().equals("src/main/java/Counter.java"))
                .findFirst()
                .orElseThrow()
                .code();
    }
}
