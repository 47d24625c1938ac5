// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the tables of the incidents quote real messages, and that their index leads to every incident. */
class IncidentsTest {
    private static final String FOLDER = "docs/operate/incidents/";
    private static final String INDEX = FOLDER + "README.md";

    /** The title of the columns that have fragments of messages. Commas separate the fragments. */
    private static final String MESSAGES = "the message contains";

    /** The testkit is missing, because it quotes messages in order to react to them. */
    private static final List<String> MODULES = List.of(
            "consensus-api",
            "consensus-coordination",
            "consensus-partitions",
            "consensus-storage-rocksdb",
            "consensus-transport-netty",
            "cli");

    private static final String STRING = "\"(?:[^\"\\\\\\n]++|\\\\.)*+\"";

    /** Group 1 is a string, or a sum of strings. Comments and characters match too, because they may contain quotes. */
    private static final Pattern TOKEN = Pattern.compile(
            "//.*|(?s:/\\*.*?\\*/)|'(?:[^'\\\\]|\\\\.[^']*)'|(" + STRING + "(?:\\s*\\+\\s*" + STRING + ")*+)");

    @Test
    void everyFragmentOccursInAMessage() throws IOException {
        List<String> strings = stringsOfMainSources();

        assertThat(fragments(Page.read(INDEX))).contains("no leader is known");
        assertThat(Page.all()).flatMap(page -> unknown(page, strings)).isEmpty();
    }

    @Test
    void theIndexLinksEveryIncident() throws IOException {
        assertThat(unlinked(Page.read(INDEX), incidents())).isEmpty();
    }

    @Test
    void reportsFragmentsThatAreInNoSingleString() {
        List<String> strings = strings("""
                // "a comment"
                /* "a longer
                   comment" "on two lines" */
                char quote = '"'; warn("the disk"
                        + " is full", "see http://host", "waits for " + peer + " to answer");
                """);
        Page page = new Page("page.md", """
                | the message contains | read |
                | --- | --- |
                | `disk is full`, `//host`, `to answer` | `other column` |
                | | no message |
                | `disk is empty`, `a comment`, `two lines`, `warn`, `fullsee`, `for to answer` | |
                """);

        assertThat(unknown(page, strings))
                .map(problem -> problem.substring("page.md: ".length()))
                .containsExactly("disk is empty", "a comment", "two lines", "warn", "fullsee", "for to answer");
    }

    @Test
    void reportsIncidentsThatTheIndexLacks() {
        Page index = new Page(INDEX, """
                | read |
                | --- |
                | [a](full-disk.md), [b](damage.md#part), lost.md |
                """);
        List<Page> pages = Stream.of("README.md", "full-disk.md", "damage.md", "disk.md", "lost.md")
                .map(name -> new Page(FOLDER + name, ""))
                .toList();

        assertThat(unlinked(index, pages)).containsExactly("disk.md", "lost.md");
    }

    private static List<Page> incidents() throws IOException {
        return Page.all().stream()
                .filter(page -> page.name().startsWith(FOLDER))
                .toList();
    }

    private static List<String> unlinked(Page index, List<Page> pages) {
        return pages.stream()
                .filter(page -> !page.name().equals(index.name()))
                .map(page -> page.name().substring(FOLDER.length()))
                .filter(file -> index.rows("read").stream()
                        .noneMatch(row -> row.cell("read").contains("](" + file)))
                .toList();
    }

    private static List<String> unknown(Page page, List<String> strings) {
        return fragments(page).stream()
                .filter(fragment -> strings.stream().noneMatch(string -> string.contains(fragment)))
                .map(fragment -> page.name() + ": " + fragment)
                .toList();
    }

    private static List<String> fragments(Page page) {
        return page.rows(MESSAGES).stream()
                .flatMap(row -> Stream.of(row.cell(MESSAGES).split(", ")))
                .toList();
    }

    private static List<String> stringsOfMainSources() throws IOException {
        List<String> strings = new ArrayList<>();
        for (String module : MODULES) {
            try (Stream<Path> files = Files.walk(Page.ROOT.resolve(module).resolve("src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    strings.addAll(strings(Files.readString(file)));
                }
            }
        }
        return strings;
    }

    /** Returns the string literals without their quotes. Those that only a plus separates become one. */
    private static List<String> strings(String source) {
        List<String> strings = new ArrayList<>();
        Matcher token = TOKEN.matcher(source);
        while (token.find()) {
            String sum = token.group(1);
            if (sum != null) {
                strings.add(sum.substring(1, sum.length() - 1).replaceAll("\"\\s*\\+\\s*\"", ""));
            }
        }
        return strings;
    }
}
