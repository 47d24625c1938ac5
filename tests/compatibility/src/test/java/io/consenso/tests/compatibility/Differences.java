// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The accepted differences from the docs of the last release. The comment of {@code differences.txt} has the format. */
record Differences(List<Entry> entries) {
    static final String CODE = "code";
    static final String PROMISE =
            "Promise 1: a program that follows the docs of the last release keeps working. Restore what"
                    + " has changed, or list it in tests/compatibility/differences.txt with its step in the changelog";

    private static final Pattern ENTRY = Pattern.compile("  (\\w+): (.+)");

    /**
     * One line of the file.
     *
     * @param step the words of the changelog that say what users must do
     * @param kind {@link #CODE}, or the word of an {@link OfferedList}
     */
    record Entry(String step, String kind, String text) {
        /** Returns whether the text, in which a star stands for any characters, is this line of a list. */
        boolean covers(String line) {
            return line.matches(
                    Stream.of(text.split("\\*", -1)).map(Pattern::quote).collect(joining(".*")));
        }
    }

    static Differences read() throws IOException {
        return parse(Files.readString(Path.of("differences.txt")));
    }

    static Differences parse(String file) {
        List<Entry> entries = new ArrayList<>();
        String step = "";
        for (String line : file.lines().filter(each -> !each.startsWith("#")).toList()) {
            Matcher entry = ENTRY.matcher(line);
            if (line.isBlank()) {
                step = "";
            } else if (line.startsWith("step: ")) {
                step = line.substring("step: ".length()).strip();
            } else if (entry.matches() && isValid(entry.group(1), entry.group(2)) && !step.isEmpty()) {
                entries.add(new Entry(step, entry.group(1), entry.group(2)));
            } else {
                throw new IllegalArgumentException("neither a step nor a difference below one: " + line);
            }
        }
        return new Differences(entries);
    }

    private static boolean isValid(String kind, String text) {
        return kind.equals(CODE)
                ? text.contains(FrozenCode.ARROW)
                : !text.startsWith("*")
                        && Stream.of(OfferedList.values())
                                .anyMatch(list -> list.word().equals(kind));
    }

    List<Entry> of(String kind) {
        return entries.stream().filter(entry -> entry.kind().equals(kind)).toList();
    }

    /** Returns the found differences of a list that are not accepted, and the accepted ones that were not found. */
    List<String> problems(OfferedList list, List<String> found) {
        List<Entry> accepted = of(list.word());
        return Stream.concat(
                        found.stream()
                                .filter(line -> accepted.stream().noneMatch(entry -> entry.covers(line)))
                                .map(line -> "not listed: " + list.word() + ": " + line),
                        accepted.stream()
                                .filter(entry -> found.stream().noneMatch(entry::covers))
                                .map(entry -> "stale: " + list.word() + ": " + entry.text()))
                .toList();
    }

    /** Returns the steps that are missing under "Action required" of the changelog's section after this release. */
    List<String> missingSteps(String changelog, String release) {
        String newer = changelog.split("(?m)^## " + Pattern.quote(release) + "\\b", -1)[0];
        Matcher section =
                Pattern.compile("(?ms)^### Action required$(.*?)(?=^###? |\\z)").matcher(newer);
        String steps = newer.length() < changelog.length() && section.find()
                ? section.group(1).replaceAll("\\s+", " ")
                : "";
        return entries.stream()
                .map(Entry::step)
                .distinct()
                .filter(step -> !steps.contains(step))
                .toList();
    }
}
