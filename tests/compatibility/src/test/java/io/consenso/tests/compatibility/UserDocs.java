// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The pages of a checkout that the first promise covers.
 *
 * @param pages the text of each page, by its path below {@code docs}
 */
record UserDocs(Map<String, String> pages) {
    private static final List<String> FOLDERS = List.of("learn", "build", "operate", "reference", "algorithms");
    private static final Pattern JAVA_BLOCK =
            Pattern.compile("(?ms)(?:<!-- ([^\\n]*) -->\\n)?^([ >]*)```java\\n(.*?)^\\2```$");
    private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`]+`");

    /** A block of Java, with the HTML comment in the line before it, or an empty string. */
    record Block(String page, String comment, String code) {}

    static UserDocs in(Path root) throws IOException {
        Map<String, String> pages = new TreeMap<>();
        pages.put("README.md", Files.readString(root.resolve("README.md")));
        Path docs = root.resolve("docs");
        for (String folder : FOLDERS) {
            pages.putAll(TextFiles.read(docs, docs.resolve(folder), ".md"));
        }
        return new UserDocs(pages);
    }

    /** Returns the Java blocks of a page. Throws if one is fenced in a way that this class cannot read. */
    List<Block> javaBlocks(String page) {
        String text = pages.getOrDefault(page, "");
        List<Block> blocks = JAVA_BLOCK
                .matcher(text)
                .results()
                .map(found -> new Block(
                        page,
                        found.group(1) == null ? "" : found.group(1),
                        found.group(3).replaceAll("(?m)^" + found.group(2), "")))
                .toList();
        if (blocks.size() != text.split("(```|~~~) *java", -1).length - 1) {
            throw new IllegalArgumentException(page + " has a Java block with an unusual fence");
        }
        return blocks;
    }

    boolean mentions(String text) {
        return pages.values().stream().anyMatch(page -> page.contains(text));
    }

    /** Returns the words that are set as code, in blocks or within sentences. */
    Set<String> codeWords() {
        return pages.values().stream()
                .flatMap(page -> CODE.matcher(page).results())
                .flatMap(code -> Stream.of(code.group().split("\\W+", -1)))
                .collect(Collectors.toSet());
    }
}
