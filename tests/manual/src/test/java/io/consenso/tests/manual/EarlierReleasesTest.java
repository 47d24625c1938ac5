// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the guides describe today's product: only Upgrading names releases and library versions. */
class EarlierReleasesTest {
    private static final Page UPGRADING = Page.read("docs/operate/upgrading.md");

    private static final String RELEASES = UPGRADING.rows("release").stream()
            .map(row -> Pattern.quote(row.cell("release")))
            .collect(joining("|"));

    /** The number of a release does not count as a part of a longer number, or with a unit. */
    private static final Pattern MENTION = Pattern.compile("(?i)(?<![\\w.])(" + RELEASES
            + ")(?!\\.?\\w| ?%| (m?s|[KMG]iB|times)\\b)|library version|version \\d+ of the library");

    @Test
    void noGuideNamesAReleaseOrALibraryVersion() throws IOException {
        assertThat(Page.all())
                .filteredOn(page -> page.name().matches("docs/(learn|build|operate)/.*") && !page.equals(UPGRADING))
                .isNotEmpty()
                .flatMap(EarlierReleasesTest::mentions)
                .isEmpty();
    }

    @Test
    void tellsReleasesFromOtherNumbers() {
        Page page = new Page("page.md", """
                Nodes of 0.3 differ from those of 0.4. This needs library
                version 5, or version 3 of the library.
                Version 2 of 0.5.0-SNAPSHOT on 127.0.0.1 takes 0.5 s, 0.25 s or 0.1 % longer.
                """);
        assertThat(mentions(page))
                .map(mention -> mention.substring("page.md: ".length()))
                .containsExactly("0.3", "0.4", "library version", "version 3 of the library");
    }

    private static List<String> mentions(Page page) {
        return MENTION.matcher(page.text().replaceAll("\\s+", " "))
                .results()
                .map(mention -> page.name() + ": " + mention.group())
                .toList();
    }
}
