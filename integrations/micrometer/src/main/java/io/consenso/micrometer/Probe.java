// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.micrometer;

import io.consenso.ForeignText;
import io.consenso.Health;
import io.consenso.runtime.Replica;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The answer to a probe of all groups of a node. With several groups, each line about one begins with its name. */
record Probe(boolean isPassed, String text) {
    private static final int LINES_MAX = 100;
    private static final int LINE_LENGTH_MAX = 4_000;

    static Probe live(Map<String, Replica> groups) {
        String faults = lines(groups, replica -> {
            Health health = replica.health();
            return health.isLive() ? Optional.empty() : health.problem();
        });
        return faults.isEmpty() ? new Probe(true, "live\n") : new Probe(false, faults);
    }

    static Probe ready(Map<String, Replica> groups) {
        // Otherwise a rolling upgrade that adds a group would stop at its first process.
        boolean allAreNew = groups.values().stream().allMatch(Replica::awaitsFounding);
        String problems = groups.isEmpty()
                ? "no replica runs\n"
                : lines(
                        groups,
                        replica ->
                                replica.health().problem().filter(problem -> allAreNew || !replica.awaitsFounding()));
        return problems.isEmpty()
                ? new Probe(true, "ready\n" + lines(groups, Replica::advice))
                : new Probe(false, problems);
    }

    private static String lines(Map<String, Replica> groups, Function<Replica, Optional<String>> lineOf) {
        return groups.values().stream()
                .flatMap(replica ->
                        lineOf
                                .apply(replica)
                                .map(line -> groups.size() == 1 ? line : replica.group() + ": " + line)
                                .stream())
                .limit(LINES_MAX)
                .map(line -> ForeignText.line(line, LINE_LENGTH_MAX) + "\n")
                .collect(Collectors.joining());
    }
}
