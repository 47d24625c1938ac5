// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility.oldtests;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The tests of a release that must fail today. In the file, each paragraph begins with its kind and a reason. The kinds
 * are {@code Wrong result:}, {@code Seed:} and {@code Superseded by RELEASE:}. The indented lines of a paragraph have
 * releases, separated by commas, a test, and the word {@code hangs} if that test would never end.
 *
 * <p>The kind {@code Addition:} is for a test that demands that nothing is ever added. Its line ends with {@code says} and
 * a text that the failure must contain, so that the test still finds any other change. It omits what is in braces.
 *
 * @param hanging the tests that are not run
 * @param messages what the failure of a test must say
 */
record ExpectedFailures(Set<String> tests, Set<String> hanging, Map<String, String> messages) {
    /** The released builds, the oldest first. */
    static final List<String> RELEASES = List.of("0.1", "0.2", "0.3", "0.4", "0.5", "0.6", "0.7");

    private static final Pattern KIND = Pattern.compile("(?:Wrong result|Seed|Addition|Superseded by (\\S+)): \\S.*");

    /** Throws {@link IllegalArgumentException} if a line is not allowed, even if it belongs to another release. */
    static ExpectedFailures parse(List<String> lines, String release) {
        Set<String> tests = new TreeSet<>();
        Set<String> hanging = new TreeSet<>();
        Map<String, String> messages = new TreeMap<>();
        // The releases whose tests the current paragraph may list.
        List<String> allowed = List.of();
        boolean isInReason = false;
        boolean isAddition = false;
        for (String line : lines) {
            if (line.isBlank() || line.startsWith("#")) {
                allowed = List.of();
                isInReason = false;
                continue;
            } else if (!line.startsWith(" ")) {
                allowed = isInReason ? allowed : allowedBy(line);
                isAddition = isInReason ? isAddition : line.startsWith("Addition:");
                isInReason = true;
                continue;
            }
            isInReason = false;
            String[] words = line.strip().split(" +", 4);
            boolean hangs = words.length == 3 && words[2].equals("hangs");
            boolean isComplete = isAddition ? words.length == 4 && words[2].equals("says") : words.length == 2 || hangs;
            List<String> releases = List.of(words[0].split(",", -1));
            if (!allowed.containsAll(releases) || !isComplete) {
                throw new IllegalArgumentException(
                        "this line needs a reason above it, releases among " + allowed + " and a test: " + line);
            }
            if (releases.contains(release)) {
                (hangs ? hanging : tests).add(words[1]);
                messages.put(words[1], isAddition ? words[3] : "");
            }
        }
        return new ExpectedFailures(tests, hanging, messages);
    }

    /** Only a later release can supersede a test, so no change of today's code can. */
    private static List<String> allowedBy(String reason) {
        Matcher kind = KIND.matcher(reason);
        if (!kind.matches() || (kind.group(1) != null && !RELEASES.contains(kind.group(1)))) {
            throw new IllegalArgumentException(
                    "a paragraph begins with 'Wrong result:', 'Seed:', 'Addition:' or 'Superseded by "
                            + "RELEASE:', with one of " + RELEASES + ": " + reason);
        }
        return kind.group(1) == null ? RELEASES : RELEASES.subList(0, RELEASES.indexOf(kind.group(1)));
    }

    /**
     * Returns one line for each difference from what is expected.
     *
     * @param failures the message of each failed test
     * @param isWanted whether a test was to be run
     */
    List<String> differences(Set<String> passed, Map<String, String> failures, Predicate<String> isWanted) {
        List<String> lines = new ArrayList<>();
        failures.forEach((test, message) -> {
            if (!tests.contains(test) || !message.replaceAll("\\{.*?}", "{}").contains(messages.get(test))) {
                lines.add(test + ": " + message);
            }
        });
        for (String test : tests) {
            if (isWanted.test(test) && !failures.containsKey(test)) {
                lines.add(test + ": is listed as a failure, but " + (passed.contains(test) ? "passes" : "did not run"));
            }
        }
        return lines;
    }
}
