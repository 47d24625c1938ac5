// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import io.consenso.lab.benchmark.Results.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Checks that a request costs little more than in another build. Each verdict is on the median of the ratios within the
 * rounds, so a change in the speed of the machine and a few disturbed rounds do not count.
 */
final class CostCheck {
    /** Over 30 turns, this ratio drifts by up to a tenth. */
    private static final double CPU_RATIO_MAX = 1.25;

    /** This one drifts by up to a twentieth. */
    private static final double ALLOCATION_RATIO_MAX = 1.10;

    private CostCheck() {}

    /**
     * The verdict on one cost of one system under one load.
     *
     * @param ratio NaN if one of the builds was not measured, which fails
     */
    record Verdict(String subject, double ratio, double ratioMax) {
        boolean passes() {
            return ratio > 0 && ratio <= ratioMax;
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%s %s: %s, at most %.2f",
                    passes() ? "PASS" : "FAIL",
                    subject,
                    Double.isNaN(ratio) ? "not measured" : Report.number(ratio),
                    ratioMax);
        }
    }

    /** Returns a verdict for each system, load and cost that the plan compares with its reference. */
    static List<Verdict> verdicts(Plan plan, Results results) {
        List<Verdict> verdicts = new ArrayList<>();
        String build = plan.text("reference");
        for (String system : plan.comparedSystems()) {
            for (Workload load : plan.closedLoops()) {
                String subject = system + " / " + build + ", " + load.test() + " of " + load.bytes() + " B, "
                        + load.inFlight() + " in flight, ";
                double cpu = results.ratioToBuild(system, build, load, Report.CPU);
                double allocation = results.ratioToBuild(system, build, load, Report.ALLOCATED);
                verdicts.add(new Verdict(subject + "CPU time", cpu, CPU_RATIO_MAX));
                verdicts.add(new Verdict(subject + "allocation", allocation, ALLOCATION_RATIO_MAX));
            }
        }
        return verdicts;
    }
}
