// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import io.consenso.tests.manual.Page.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A block that is a copy of a source. The comment {@code <!-- PATH NAME -->} before the block names the source and its
 * region, which lies between {@code // tag::NAME[]} and {@code // end::NAME[]}. The name {@code *} stands for the
 * whole file without its licence. Code that needs Spring or ShedLock must be such a copy, because only the modules that
 * use these libraries have all their parts on the class path.
 */
final class Regions {
    private static final Pattern REFERENCE = Pattern.compile("(\\S+\\.(?:java|yml)) (\\S+)");
    private static final Pattern COMPILED = Pattern.compile("([\\w/-]+)/src/(?:main|test)/(?:java/.*|.*\\.yml)");
    private static final Pattern SUPPRESSION = Pattern.compile("\"deprecation\"|\"removal\"|@Deprecated");

    private Regions() {}

    static boolean isCopy(Block block) {
        return Set.of("java", "yaml").contains(block.language())
                && REFERENCE.matcher(block.comment()).matches();
    }

    /** Returns the page with the current text of the regions. Throws if the build does not check one of them. */
    static String refresh(Page page) {
        List<String> lines = new ArrayList<>(page.text().lines().toList());
        int shift = 0;
        for (Block block : page.blocks()) {
            if (isCopy(block)) {
                String fence = lines.get(block.line() + shift - 1);
                String indent =
                        fence.substring(0, fence.length() - fence.stripLeading().length());
                List<String> region = region(block);
                List<String> copy = lines.subList(
                        block.line() + shift,
                        block.line() + shift + block.lines().size());
                copy.clear();
                region.forEach(line -> copy.add(line.isEmpty() ? line : indent + line));
                shift += region.size() - block.lines().size();
            }
        }
        return String.join("\n", lines) + "\n";
    }

    private static List<String> region(Block block) {
        Matcher reference = REFERENCE.matcher(block.comment());
        require(reference.matches(), block, "names no region");
        Matcher path = COMPILED.matcher(reference.group(1));
        require(
                path.matches() && modules().contains("<module>" + path.group(1) + "</module>"),
                block,
                "the build does not compile this source");
        String source = Page.read(reference.group(1)).text();
        require(!SUPPRESSION.matcher(source).find(), block, "the source may use deprecated API without a warning");
        if (reference.group(2).equals("*")) {
            return source.lines().dropWhile(line -> line.startsWith("// ")).toList();
        }
        String begin = "// tag::" + reference.group(2) + "[]\n";
        int from = source.indexOf(begin);
        int to = source.indexOf("// end::" + reference.group(2) + "[]");
        require(from >= 0 && from < to, block, "the source has no such region");
        return source.substring(from + begin.length(), to)
                .stripIndent()
                .stripTrailing()
                .lines()
                .toList();
    }

    /** Returns the lists of the modules that {@code .ci/run} builds: the first one, and that of the profile "all". */
    private static String modules() {
        String pom = Page.read("pom.xml").text();
        int all = pom.indexOf("<id>all</id>", pom.indexOf("<profiles>"));
        return pom.substring(0, pom.indexOf("</modules>")) + pom.substring(all, pom.indexOf("</modules>", all));
    }

    private static void require(boolean holds, Block block, String problem) {
        if (!holds) {
            throw new IllegalArgumentException(block.place() + ": " + block.comment() + ": " + problem);
        }
    }
}
