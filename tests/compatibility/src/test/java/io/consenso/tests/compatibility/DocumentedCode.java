// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.tests.compatibility.UserDocs.Block;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns all Java blocks of the user docs into source files that need only the library and its frameworks.
 *
 * <ul>
 *   <li>A block that stands alone is wrapped as {@code JavaBlocks} of {@code tests/manual} wraps it.
 *   <li>A <em>frame</em> is a source that contains blocks, usually to run them in a test. Its line {@code // block PAGE TEXT}
 *       stands for the first block of the page that contains the text. Each following line {@code // with OLD => NEW} changes
 *       that copy, for example to give it a local address.
 *   <li>For a block that is a copy from a source and is in no frame, the whole source is taken, with the classes of its
 *       package that it names. They move to packages below {@code documented}, so that today's classes cannot fill a gap.
 * </ul>
 */
final class DocumentedCode {
    private static final String JAVA_BLOCKS = "tests/manual/src/test/java/io/consenso/tests/manual/JavaBlocks.java";
    private static final Pattern COPY = Pattern.compile("(\\S+\\.java) \\S+");
    private static final Pattern PLACE = Pattern.compile("(?m)^( *)// block (\\S+) (.+)\\n((?: *// with .+\\n)*)");
    private static final Pattern CHANGE = Pattern.compile("// with (.+) => (.+)");

    private final Path root;
    private final UserDocs docs;
    private final Map<String, String> sources = new TreeMap<>();
    private final Set<Block> framed = new HashSet<>();

    private DocumentedCode(Path root, UserDocs docs) {
        this.root = root;
        this.docs = docs;
    }

    /** Returns the sources by their relative paths. Throws if a frame does not fit the docs. */
    static Map<String, String> of(Path root, UserDocs docs, Map<String, String> frames) throws IOException {
        DocumentedCode code = new DocumentedCode(root, docs);
        frames.forEach((name, frame) -> code.sources.put("frames/" + name, code.fill(frame)));
        for (String page : docs.pages().keySet()) {
            code.addPage(page);
        }
        return code.sources;
    }

    private String fill(String frame) {
        return PLACE.matcher(frame).replaceAll(place -> {
            Block block = docs.javaBlocks(place.group(2)).stream()
                    .filter(each -> each.code().contains(place.group(3)))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(
                            "no block fits " + place.group().strip()));
            framed.add(block);
            String code = block.code();
            for (Matcher change = CHANGE.matcher(place.group(4)); change.find(); ) {
                if (!code.contains(change.group(1))) {
                    throw new IllegalArgumentException(
                            "the block has changed: " + place.group().strip());
                }
                code = code.replace(change.group(1), change.group(2));
            }
            return Matcher.quoteReplacement(code.indent(place.group(1).length()).replaceAll("(?m)^ +$", ""));
        });
    }

    private void addPage(String page) throws IOException {
        String name = page.replace(".md", "").replaceAll("\\W", "_");
        StringBuilder bodies = new StringBuilder();
        int number = 0;
        for (Block block : docs.javaBlocks(page)) {
            number++;
            Matcher copy = COPY.matcher(block.comment());
            if (copy.matches()) {
                if (!framed.contains(block)) {
                    addSource(root.resolve(copy.group(1)));
                }
            } else if (block.code().startsWith("import ")) {
                sources.put("blocks/" + name + "_" + number + ".java", block.code());
            } else {
                String given =
                        block.comment().startsWith("given ") ? block.comment().substring("given ".length()) : "";
                bodies.append("\nclass Block%d { %s; void run() throws Exception {\n%s}}\n"
                        .formatted(number, given, block.code()));
            }
        }
        if (!bodies.isEmpty()) {
            sources.put(
                    "blocks/" + name + ".java",
                    "%s\nclass %s {\n%s%s}\n".formatted(constant("IMPORTS"), name, constant("GIVEN"), bodies));
        }
    }

    /** Returns a text block of {@code JavaBlocks}, which says what a block may use without declaring it. */
    private String constant(String name) throws IOException {
        Matcher text = Pattern.compile("(?s) " + name + " = \"\"\"\\n(.*?)\"\"\"")
                .matcher(Files.readString(root.resolve(JAVA_BLOCKS)));
        if (!text.find()) {
            throw new IllegalStateException(JAVA_BLOCKS + " has no text block " + name);
        }
        return text.group(1).stripIndent();
    }

    private void addSource(Path file) throws IOException {
        String text = Files.readString(file);
        String name = "sources/" + file.toString().replaceFirst(".*/java/io/consenso/", "");
        if (sources.put(name, text.replaceAll("io\\.consenso\\.(examples|tests)\\.", "documented.$1.")) != null) {
            return;
        }
        Path main = Path.of(file.getParent().toString().replace("/src/test/", "/src/main/"));
        String code = text.replaceAll("(?s)/\\*.*?\\*/", "");
        for (String word : new TreeSet<>(List.of(code.split("\\W+", -1)))) {
            for (Path folder : List.of(file.getParent(), main)) {
                if (Files.exists(folder.resolve(word + ".java"))) {
                    addSource(folder.resolve(word + ".java"));
                }
            }
        }
    }
}
