// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A Markdown file.
 *
 * @param name its path from the root of the repository
 */
record Page(String name, String text) {
    static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Pattern FENCE = Pattern.compile("([\\s>]*(?:(?:[-*+]|\\d+\\.) +)?)(`{3,}|~{3,})\\s*([^`]*)");
    private static final Pattern COMMENT = Pattern.compile("[\\s>]*<!-- (.*) -->\\s*");

    /**
     * A fenced block of code.
     *
     * @param line the line of the opening fence, counted from 1
     * @param comment the HTML comment in the line before the fence, or an empty string
     */
    record Block(String page, int line, String language, String comment, List<String> lines) {
        String code() {
            return String.join("\n", lines) + "\n";
        }

        String place() {
            return page + ":" + line;
        }
    }

    /**
     * A row of a table.
     *
     * @param heading the last heading before the table
     * @param cells the text without backticks, by the title of the column
     */
    record Row(String heading, Map<String, String> cells) {
        String cell(String column) {
            return cells.getOrDefault(column, "");
        }
    }

    /** Returns the pages at the root, the READMEs of the main folders, and all pages below docs. */
    static List<Page> all() throws IOException {
        try (Stream<Path> top = Files.list(ROOT);
                Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            Stream<Path> readmes = Stream.of(
                            "consensus-api",
                            "consensus-paxos",
                            "consensus-raft",
                            "consensus-storage-rocksdb",
                            "consensus-transport-netty",
                            "examples",
                            "examples/jobs",
                            "examples/etcd-server",
                            "lab",
                            "tests")
                    .map(folder -> ROOT.resolve(folder).resolve("README.md"));
            return Stream.concat(Stream.concat(top, docs), readmes)
                    .map(file -> ROOT.relativize(file).toString().replace('\\', '/'))
                    .filter(name -> name.endsWith(".md"))
                    .sorted()
                    .map(Page::read)
                    .toList();
        }
    }

    static Page read(String name) {
        try {
            return new Page(name, Files.readString(ROOT.resolve(name)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the blocks, also those in lists and quotations. Throws if one is not closed. */
    List<Block> blocks() {
        List<String> lines = text.lines().toList();
        List<Block> blocks = new ArrayList<>();
        int next = 0;
        while (next < lines.size()) {
            Matcher fence = FENCE.matcher(lines.get(next));
            if (fence.matches()) {
                Block block = block(lines, next, fence);
                blocks.add(block);
                next += block.lines().size() + 1;
            }
            next++;
        }
        return blocks;
    }

    private Block block(List<String> lines, int start, Matcher fence) {
        Matcher comment = COMMENT.matcher(start == 0 ? "" : lines.get(start - 1));
        List<String> code = new ArrayList<>();
        for (String line : lines.subList(start + 1, lines.size())) {
            String inside = line.substring(Math.min(fence.group(1).length(), line.length()));
            if (inside.strip().equals(fence.group(2))) {
                return new Block(
                        name, start + 1, fence.group(3).strip(), comment.matches() ? comment.group(1) : "", code);
            }
            code.add(inside);
        }
        throw new IllegalArgumentException(name + ":" + (start + 1) + ": the block is not closed");
    }

    /** Returns the rows of all tables that have this column. */
    List<Row> rows(String column) {
        List<Row> rows = new ArrayList<>();
        String heading = "";
        List<String> titles = List.of();
        for (String line : prose()) {
            if (!line.startsWith("|")) {
                heading = line.startsWith("#") ? line.replaceFirst("#+ ", "") : heading;
                titles = List.of();
            } else if (titles.isEmpty()) {
                titles = cells(line);
            } else if (titles.contains(column) && !line.matches("[-:| ]+")) {
                List<String> cells = cells(line);
                Map<String, String> byTitle = new LinkedHashMap<>();
                for (int i = 0; i < titles.size(); i++) {
                    byTitle.put(titles.get(i), cells.get(i));
                }
                rows.add(new Row(heading, byTitle));
            }
        }
        return rows;
    }

    private static List<String> cells(String line) {
        return Stream.of(line.substring(1).replace("`", "").split("\\|", -1))
                .map(String::strip)
                .toList();
    }

    /** Returns the lines, with empty ones in place of the blocks. */
    List<String> prose() {
        List<String> lines = new ArrayList<>(text.lines().toList());
        for (Block block : blocks()) {
            lines.subList(block.line() - 1, block.line() + block.lines().size() + 1)
                    .replaceAll(_ -> "");
        }
        return lines;
    }
}
