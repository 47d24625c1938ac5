// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.micrometer;

import io.consenso.ForeignText;
import io.consenso.Health;
import io.consenso.runtime.Replica;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The answer to a probe of all groups of a node. With several groups, each line about one begins with its name. */
record Probe(boolean isPassed, String text) {
    private static final int LINES_MAX = 100;
    private static final int LINE_LENGTH_MAX = 4_000;

    /** One replica, or all copies of partitions together. */
    record Subject(String name, Health health, Optional<String> advice, boolean awaitsFounding) {
        static Subject of(Replica replica) {
            return new Subject(replica.group(), replica.health(), adviceWithHolds(replica), replica.awaitsFounding());
        }
    }

    static Optional<String> adviceWithHolds(Replica replica) {
        List<String> holds = replica.holds();
        return holds.isEmpty()
                ? replica.advice()
                : Optional.of(replica.advice().map(text -> text + "; ").orElse("") + "commands wait for "
                        + String.join(", ", holds));
    }

    static Probe live(List<Subject> groups) {
        String faults = lines(
                groups,
                group -> group.health().problem().filter(_ -> !group.health().isLive()));
        return faults.isEmpty() ? new Probe(true, "live\n") : new Probe(false, faults);
    }

    static Probe ready(List<Subject> groups) {
        // Otherwise a rolling upgrade that adds a group would stop at its first process.
        boolean allAreNew = groups.stream().allMatch(Subject::awaitsFounding);
        String problems = groups.isEmpty()
                ? "no replica runs\n"
                : lines(groups, group -> group.health().problem().filter(_ -> allAreNew || !group.awaitsFounding()));
        return problems.isEmpty()
                ? new Probe(true, "ready\n" + lines(groups, Subject::advice))
                : new Probe(false, problems);
    }

    private static String lines(List<Subject> groups, Function<Subject, Optional<String>> lineOf) {
        return groups.stream()
                .flatMap(group ->
                        lineOf
                                .apply(group)
                                .map(line -> groups.size() == 1 ? line : group.name() + ": " + line)
                                .stream())
                .limit(LINES_MAX)
                .map(line -> ForeignText.line(line, LINE_LENGTH_MAX) + "\n")
                .collect(Collectors.joining());
    }
}
