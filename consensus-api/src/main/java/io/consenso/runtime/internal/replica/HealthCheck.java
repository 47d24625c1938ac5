// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.replica;

import io.consenso.ForeignText;
import io.consenso.Health;
import io.consenso.internal.disk.SpaceState;
import io.consenso.internal.flow.Capacity;
import io.consenso.internal.metrics.MetricSource;
import io.consenso.runtime.internal.history.archive.Archiver;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.proto.MemberReport;
import io.consenso.spi.Storage;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides what is wrong with a replica: the problem that keeps it from serving, the explanations of that problem, and the
 * advice that holds even while it is ready. Each finding stays a sentence of its own, until a caller needs one string.
 * Never waits for the disk or the state machine. Thread-safe.
 */
record HealthCheck(
        ReplicaContext context, ReplicaAssembly parts, MetricSource metrics, Supplier<Optional<String>> advice) {
    /** @param problems the main problem, followed by its explanations; empty if the replica is ready */
    private record Findings(boolean isLive, List<String> problems) {
        Health health() {
            return new Health(isLive, joined(problems));
        }
    }

    Health health() {
        return find(true).health();
    }

    Health withoutAdvice() {
        return find(false).health();
    }

    /** Returns what an operator should know even if the replica is ready. */
    Optional<String> allAdvice() {
        return joined(warnings());
    }

    /**
     * Fills in the health and the advice of the report. The report has no field for what commands are waiting for. So if
     * the replica has no problem, that text is added to the advice. Otherwise it is among the explanations of the problem,
     * once a command is late.
     */
    void describe(MemberReport.Builder report) {
        Findings found = find(true);
        List<String> warnings = warnings();
        if (problem().isEmpty()) {
            new CommandWaits(parts.loop).text().ifPresent(warnings::add);
        }
        report.setLive(found.isLive()).setOutside(!parts.loop.current().isMember());
        joined(found.problems()).ifPresent(report::setProblem);
        joined(warnings).ifPresent(report::setAdvice);
        Stream.concat(found.problems().stream(), warnings.stream())
                .map(ForeignText::line)
                .distinct()
                .forEach(report::addFindings);
    }

    private Findings find(boolean isExplained) {
        if (parts.isClosed()) {
            return new Findings(false, List.of("closed"));
        }
        List<String> found = new ArrayList<>();
        Optional<Throwable> fault = parts.loop.end().fault();
        if (fault.isPresent()) {
            found.add("halted: " + context.describe(fault.get()));
            ForeignText.explanation(fault.get()).ifPresent(found::add);
            parts.features.restoredLog.advice().ifPresent(found::add);
            return new Findings(false, found);
        }
        problem().ifPresent(found::add);
        parts.features.restoredLog.advice().ifPresent(found::add);
        if (isExplained && !found.isEmpty()) {
            addExplanations(found);
        }
        context.callbacks().problem().ifPresent(found::add);
        return new Findings(true, found);
    }

    private void addExplanations(List<String> found) {
        replayProgress().ifPresent(found::add);
        boolean isCutOff = !parts.loop.current().isMember()
                || parts.loop.end().progress().leader().isEmpty();
        var mismatches = parts.features.bootstrap.formation().mismatches();
        advice.get().or(() -> mismatches.advice().filter(_ -> isCutOff)).ifPresent(found::add);
        found.addAll(context.problems().explanations());
        addAdviceOfFeatures(found);
        // Without a late command, the holds would only repeat the problem.
        CommandWaits waits = new CommandWaits(parts.loop);
        waits.text().filter(_ -> waits.isCommandLate()).ifPresent(found::add);
    }

    private List<String> warnings() {
        List<String> found = new ArrayList<>();
        advice.get().ifPresent(found::add);
        parts.features.space.advice().ifPresent(found::add);
        found.addAll(context.problems().warnings());
        addAdviceOfFeatures(found);
        parts.loop.batcher().shedding().map(Capacity::describe).ifPresent(found::add);
        double queries = parts.requests.queryLoad().shedRate(context.host().nanoTime());
        if (queries != 0) {
            found.add("sheds load above about " + Math.max(1, Math.round(queries))
                    + " queries per second, limited by the state machine");
        }
        return found;
    }

    private void addAdviceOfFeatures(List<String> found) {
        found.addAll(context.transport().advice());
        parts.features.clocks.advice().text().ifPresent(found::add);
        parts.features.migrations.advice().ifPresent(found::add);
        parts.features.effects.consumers().advice().ifPresent(found::add);
        // Both advise more stateMemoryBytes, so one is enough. Waits for the disk matter more.
        parts.features.prefetch.advice().or(metrics::advice).ifPresent(found::add);
        parts.features.archiver().flatMap(Archiver::advice).ifPresent(found::add);
    }

    private static Optional<String> joined(List<String> findings) {
        return findings.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", findings));
    }

    Optional<String> damage() {
        return parts.isClosed()
                ? Optional.empty()
                : parts.features
                        .repairs
                        .describe()
                        .or(() -> parts.snapshots.store().damage().map(Storage.Damage::cause));
    }

    private Optional<String> problem() {
        Optional<String> hang = parts.features.ability.problem(context.host().nanoTime());
        Optional<String> own = hang.or(parts.features.repairs::describe).or(parts.features.guard::problem);
        if (own.isPresent()) {
            return own;
        } else if (!parts.loop.current().isMember()) {
            return parts.features.restoredLog.problem().or(() -> Optional.of("not a member of the group"));
        } else if (parts.loop.end().progress().leader().isEmpty()) {
            return Optional.of("no leader is known");
        } else if (context.space().state() == SpaceState.FULL) {
            return Optional.of("the disk is nearly full");
        }
        return parts.loop
                .end()
                .progress()
                .fetch()
                .map(fetch -> "fetches a snapshot from " + fetch.from())
                .or(() -> joined(context.problems().obstacles()))
                .or(this::lag)
                .or(parts.features.initialVersion::problem)
                .or(parts.features.versionProposals::problem);
    }

    private Optional<String> lag() {
        return parts.features.catchUp.isReachedBy(parts.apply.appliedIndex())
                ? Optional.empty()
                : Optional.of(leads() ? "leads, and still applies its own log" : "catches up with the leader");
    }

    private boolean leads() {
        return parts.loop.end().progress().leader().equals(Optional.of(context.self()));
    }

    /** Rounds up to one leading digit, because partitions report and log the explanations whenever they change. */
    private Optional<String> replayProgress() {
        long left = leads() ? parts.features.catchUp.entriesAfter(parts.apply.appliedIndex()) : 0;
        long rounded = new BigDecimal(left, new MathContext(1, RoundingMode.UP)).longValue();
        return left == 0 ? Optional.empty() : Optional.of("entries left to apply: at most " + rounded);
    }
}
