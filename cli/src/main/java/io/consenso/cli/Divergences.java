// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.Divergence;
import io.consenso.PeerId;
import io.consenso.client.Admin;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Reads what members know about replicas that differ. */
final class Divergences {
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

    /** Of several reports on one replica, the first one says most. */
    private static final Comparator<Report> ORDER = Comparator.comparing(Report::replica)
            .thenComparing(report -> !report.isOutvoted())
            .thenComparingLong(Report::index)
            .thenComparing(Report::reporter);

    private Divergences() {}

    /** A {@link Divergence}, and the member that knows it. */
    record Report(String replica, long index, boolean isFirst, boolean isOutvoted, boolean isOfState, String reporter) {
        static Report of(Divergence found, PeerId reporter) {
            return new Report(
                    found.replica().value(),
                    found.index(),
                    found.isFirst(),
                    found.isOutvoted(),
                    found.isOfState(),
                    reporter.value());
        }

        String sentence() {
            return (isOfState ? "The state of " + replica + " differs" : "The results of " + replica + " differ")
                    + (isOutvoted ? " from the majority" : " from " + reporter)
                    + (isFirst ? " from entry " + index + " on" : " at entry " + index + " or before")
                    + (isOutvoted ? "." : "; neither has a majority.");
        }
    }

    /** Returns the reports of a member. There are none if it does not answer. */
    static CompletableFuture<List<Report>> ask(Admin admin, PeerId member) {
        return admin.divergences(member)
                .orTimeout(ANSWER_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                .thenApply(all ->
                        all.stream().map(found -> Report.of(found, member)).toList())
                .exceptionally(_ -> List.of());
    }

    /** Returns one report for each replica that differs. A vote replaces the reports that have no majority. */
    static List<Report> merge(List<Report> reports) {
        List<Report> sorted = reports.stream().sorted(ORDER).toList();
        return sorted.stream()
                .map(Report::replica)
                .distinct()
                .flatMap(replica -> sorted.stream()
                        .filter(report -> report.replica().equals(replica))
                        .limit(1))
                .filter(report -> report.isOutvoted() || !isOutvoted(report.reporter(), sorted))
                .toList();
    }

    private static boolean isOutvoted(String replica, List<Report> reports) {
        return reports.stream()
                .anyMatch(report -> report.isOutvoted() && report.replica().equals(replica));
    }
}
