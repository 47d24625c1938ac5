// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.style;

import io.consenso.PeerId;
import io.consenso.examples.playground.internal.run.ProcessContext;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Counts how often each process has executed, decided and applied a command. It is thread-safe. */
final class ActionCounts {
    private final Map<String, Map<PeerId, Integer>> counts = new TreeMap<>();

    /** Counts an action of the process and adds it to the journal. */
    void count(ProcessContext context, String verb, String what) {
        context.note(verb + " " + what);
        synchronized (this) {
            counts.computeIfAbsent(verb, _ -> new TreeMap<>()).merge(context.self(), 1, Integer::sum);
        }
    }

    /** Returns a line such as {@code p3 executes 2; p1 applies 2, p2 applies 2}. */
    synchronized String summary() {
        return counts.entrySet().stream()
                .map(entry -> entry.getValue().entrySet().stream()
                        .map(count -> count.getKey() + " " + entry.getKey() + " " + count.getValue())
                        .collect(Collectors.joining(", ")))
                .collect(Collectors.joining("; "));
    }
}
