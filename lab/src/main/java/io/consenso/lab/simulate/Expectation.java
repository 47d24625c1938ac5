// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.simulate;

import io.consenso.testkit.trial.TrialReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The faults and effects without which a trial cannot reach its case. */
record Expectation(List<String> names) {
    /** Prints those that have not occurred, and returns whether all have. */
    boolean check(TrialReport report) {
        Map<String, Long> counts = new HashMap<>(report.effects());
        report.faults().forEach((kind, count) -> counts.put(kind.text(), count));
        counts.put("lost frames", report.framesLost());
        List<String> missing = names.stream()
                .filter(name -> counts.getOrDefault(name, 0L) == 0)
                .toList();
        missing.forEach(name -> System.out.println("FAILED: '" + name + "' was expected, but has not occurred"));
        return missing.isEmpty();
    }
}
