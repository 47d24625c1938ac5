// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the relative links of the documents resolve, and that the contents lead to every page. */
class LinksTest {
    /** Matches the targets of inline links, of link definitions and of HTML attributes. */
    private static final Pattern LINK =
            Pattern.compile("(?m)]\\(\\s*([^)\\s]+)|^\\[[^]\\n]+]: +(\\S+)|\\b(?:href|src)=\"([^\"]+)");

    private static final Pattern CODE = Pattern.compile("`[^`\\n]*`");

    @Test
    void everyLinkAndAnchorResolves() throws IOException {
        assertThat(Page.all()).flatMap(LinksTest::broken).isEmpty();
    }

    @Test
    void theContentsNameEveryPage() throws IOException {
        Set<String> named = targets(Page.read("docs/README.md").text())
                .map(target -> Path.of("docs", target).normalize().toString().replace('\\', '/'))
                .collect(toSet());

        assertThat(Page.all())
                .map(Page::name)
                .filteredOn(name -> !named.contains(name))
                .containsExactly("README.md", "docs/README.md");
    }

    @Test
    void reportsMissingFilesAndAnchors() {
        Page page = new Page("docs/page.md", """
                # The `first` step, again
                ## Twice
                ## Twice
                [a](#the-first-step-again) [b](#twice-1) [c](../README.md#the-counter) [d](https://example.com/x.md)
                `[code](code.md)` [e](gone.md) [a link on
                two lines](README.md#gone) [f](#gone) ![g](gone.png) <img src="gone.svg"> [h](../../outside)

                [i]: defined.md
                ```sh
                # gone
                ```
                """);

        assertThat(broken(page))
                .map(problem -> problem.substring("docs/page.md: ".length()))
                .containsExactly(
                        "gone.md", "README.md#gone", "#gone", "gone.png", "gone.svg", "../../outside", "defined.md");
    }

    private static List<String> broken(Page page) {
        return targets(CODE.matcher(String.join("\n", page.prose())).replaceAll(""))
                .filter(target -> !target.matches("(https?|mailto):.*") && !resolves(page, target))
                .map(target -> page.name() + ": " + target)
                .toList();
    }

    private static Stream<String> targets(String text) {
        return LINK.matcher(text)
                .results()
                .flatMap(link -> Stream.of(link.group(1), link.group(2), link.group(3)))
                .filter(Objects::nonNull);
    }

    private static boolean resolves(Page from, String target) {
        List<String> parts = new ArrayList<>(List.of(target.split("#", 2)));
        String path = parts.removeFirst();
        if (path.isEmpty()) {
            return anchors(from).containsAll(parts);
        }
        Path file = Page.ROOT.resolve(from.name()).resolveSibling(path).normalize();
        if (!file.startsWith(Page.ROOT) || !Files.exists(file)) {
            return false;
        }
        return parts.isEmpty()
                || (path.endsWith(".md")
                        && anchors(Page.read(Page.ROOT.relativize(file).toString()))
                                .containsAll(parts));
    }

    /** Returns the anchors that GitHub gives the headings. */
    private static Set<String> anchors(Page page) {
        Set<String> anchors = new HashSet<>();
        for (String line : page.prose()) {
            if (line.matches("#+ .*")) {
                String anchor = line.replaceFirst("#+ ", "")
                        .replaceAll("]\\([^)]*\\)", "")
                        .strip()
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                        .replace(' ', '-');
                String unique = anchor;
                for (int copy = 1; !anchors.add(unique); copy++) {
                    unique = anchor + "-" + copy;
                }
            }
        }
        return anchors;
    }
}
