// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Keeps the first outcome of each call of a group, and compares every later one with it. */
public final class Outcomes {
    private final Consumer<AssertionError> finding;
    private final Map<String, Computed> first = new HashMap<>();
    private int version = 1;

    /**
     * The origin of an outcome.
     *
     * @param name the subject of a sentence, such as "the old build on n1"
     */
    public record Source(String name, Decoding decoding) {
        /** Returns indented lines with the command, as this source reads it, and with the outcome. */
        public String describe(Call call) {
            List<String> lines = new ArrayList<>();
            call.command().ifPresent(command -> lines.add("applies " + decoding.command(command.payload())));
            List<String> outcome = call.outcome().describe(decoding);
            boolean hasNoReply =
                    call.command().isEmpty() && call.outcome().reply().isPresent();
            lines.addAll(hasNoReply ? outcome.subList(1, outcome.size()) : outcome);
            return describe(lines);
        }

        /** Returns the name and these lines, each indented on a new line. */
        public String describe(List<String> lines) {
            String end = System.lineSeparator();
            return end + "  " + name
                    + lines.stream().map(line -> end + "    " + line).collect(Collectors.joining());
        }
    }

    private record Computed(Source source, Call call) {}

    public Outcomes(Consumer<AssertionError> finding) {
        this.finding = finding;
    }

    /** Notes that the group has a version, and returns whether that is new. */
    public boolean reaches(int raised) {
        boolean isNew = raised > version;
        version = Math.max(version, raised);
        return isNew;
    }

    /** Adds an outcome, and returns whether it is the first one of its call. */
    public boolean add(Source source, Call call) {
        Computed earlier = first.putIfAbsent(call.place(), new Computed(source, call));
        if (earlier != null && !earlier.call().outcome().matches(call.outcome())) {
            finding.accept(new AssertionError("the same log gives different outcomes, first for " + call.circumstances()
                    + ":" + earlier.source().describe(earlier.call()) + source.describe(call)));
        }
        return earlier == null;
    }
}
