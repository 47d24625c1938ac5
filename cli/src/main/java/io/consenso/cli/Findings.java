// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.cli.internal.Ranges;
import io.consenso.cli.internal.RemotePartitions;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Sentences about partitions. Equal ones become one line, and the number of lines is bounded. */
final class Findings {
    private static final int LINES_MAX = 10;

    private final Map<String, BitSet> numbers = new LinkedHashMap<>();

    void add(int partition, String sentence) {
        numbers.computeIfAbsent(sentence, _ -> new BitSet()).set(partition);
    }

    /** Adds why the task has failed, without the name of the group, so that equal failures become one line. */
    void addFailure(RemotePartitions.Outcome<?> outcome) {
        outcome.failure().ifPresent(reason -> add(outcome.number(), reason.replace(outcome.group(), "...")));
    }

    boolean isEmpty() {
        return numbers.isEmpty();
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        BitSet others = new BitSet();
        numbers.forEach((sentence, partitions) -> {
            if (lines.size() < LINES_MAX) {
                lines.add(line(partitions, sentence));
            } else {
                others.or(partitions);
            }
        });
        if (!others.isEmpty()) {
            lines.add(line(others, "more of this kind; see --json"));
        }
        return lines;
    }

    private static String line(BitSet partitions, String sentence) {
        return (partitions.cardinality() == 1 ? "Partition " : "Partitions ") + Ranges.shorten(partitions) + ": "
                + sentence;
    }
}
