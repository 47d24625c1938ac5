// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The public API of one module. As text, it has a heading for the module and for each type, and indented lines below
 * each heading: the declaration, the supertypes, and the members, also inherited ones.
 */
record ApiList(Map<String, List<ApiList.Line>> sections) {
    /** The heading of the lines about the module itself. */
    static final String MODULE = "module";

    /**
     * The modifiers of Java, and two more. A lambda can implement a {@code functional} interface. An {@code erased}
     * member is inherited from a generic type, so class files refer to it by other types than the line shows.
     */
    private static final List<String> MODIFIERS =
            List.of("public", "protected", "abstract", "static", "final", "sealed", "functional", "erased");

    record Line(Set<String> modifiers, String signature) {
        Line {
            modifiers = modifiers.stream().filter(MODIFIERS::contains).collect(Collectors.toUnmodifiableSet());
        }

        static Line parse(String text) {
            List<String> words = List.of(text.strip().split(" ", -1));
            List<String> modifiers =
                    words.stream().takeWhile(MODIFIERS::contains).toList();
            return new Line(Set.copyOf(modifiers), String.join(" ", words.subList(modifiers.size(), words.size())));
        }

        boolean is(String modifier) {
            return modifiers.contains(modifier);
        }

        @Override
        public String toString() {
            return Stream.concat(MODIFIERS.stream().filter(this::is), Stream.of(signature))
                    .collect(Collectors.joining(" "));
        }
    }

    static ApiList parse(String text) {
        Map<String, List<Line>> sections = new LinkedHashMap<>();
        List<Line> section = new ArrayList<>();
        for (String line : text.lines().toList()) {
            if (line.startsWith(" ")) {
                section.add(Line.parse(line));
            } else {
                section = sections.computeIfAbsent(line, heading -> new ArrayList<>());
            }
        }
        return new ApiList(sections);
    }

    String text() {
        StringBuilder text = new StringBuilder();
        sections.forEach((heading, lines) -> {
            text.append(heading).append('\n');
            lines.forEach(line -> text.append("  ").append(line).append('\n'));
        });
        return text.toString();
    }
}
