// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.replica;

import io.consenso.ForeignText;
import io.consenso.Health;
import io.consenso.internal.flow.Capacity;
import io.consenso.runtime.internal.history.archive.Archiver;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.spi.Storage;
import java.util.Optional;
import java.util.function.Supplier;

/** Tells what keeps a replica from serving. Never waits for the disk or the state machine. Thread-safe. */
record HealthCheck(ReplicaContext context, ReplicaAssembly parts, Supplier<Optional<String>> advice) {
    Health health() {
        Health bare = withoutAdvice();
        return bare.isLive() ? new Health(true, bare.problem().map(this::withAdvice)) : bare;
    }

    Health withoutAdvice() {
        Optional<String> end = parts.isClosed()
                ? Optional.of("closed")
                : parts.loop.end().fault().map(HealthCheck::describe);
        return new Health(end.isEmpty(), end.or(this::problem));
    }

    private String withAdvice(String problem) {
        boolean isCutOff = !parts.loop.current().isMember()
                || parts.loop.end().progress().leader().isEmpty();
        Optional<String> given = advice.get()
                .or(() -> parts.features
                        .bootstrap
                        .formation()
                        .mismatches()
                        .advice()
                        .filter(text -> isCutOff));
        // Without a late command, the holds would only repeat the problem.
        CommandWaits waits = new CommandWaits(parts.loop);
        Optional<String> holds = waits.text().filter(text -> waits.isCommandLate());
        return joined(joined(given, context.problems().explanations()), joined(ofFeatures(), holds))
                .map(text -> problem + "; " + text)
                .orElse(problem);
    }

    /** Returns what an operator should know even if the replica is ready. */
    Optional<String> allAdvice() {
        return joined(joined(advice.get(), context.problems().warnings()), joined(ofFeatures(), shedding()));
    }

    private Optional<String> shedding() {
        double queries = parts.requests.reads().shedRate(context.host().nanoTime());
        return joined(
                parts.loop.batcher().shedding().map(Capacity::describe),
                queries == 0
                        ? Optional.empty()
                        : Optional.of("sheds load above about " + Math.max(1, Math.round(queries))
                                + " queries per second, limited by the state machine"));
    }

    /** Adds the holds of a ready replica, because the status for remote clients has no field for them. */
    Optional<String> adviceWithHolds() {
        return joined(
                allAdvice(),
                new CommandWaits(parts.loop).text().filter(text -> problem().isEmpty()));
    }

    private Optional<String> ofFeatures() {
        return joined(
                joined(parts.features.clocks.advice().text(), parts.features.migrations.advice()),
                joined(
                        parts.features.effects.consumers().advice(),
                        parts.features.archiver().flatMap(Archiver::advice)));
    }

    private static Optional<String> joined(Optional<String> first, Optional<String> second) {
        if (first.isEmpty() || second.isEmpty()) {
            return first.isEmpty() ? second : first;
        }
        return Optional.of(first.get() + "; " + second.get());
    }

    private static String describe(Throwable fault) {
        return "halted: " + fault
                + ForeignText.explanation(fault).map(note -> "; " + note).orElse("");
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
        Optional<String> repair = parts.features.repairs.describe();
        Optional<String> difference = parts.features.guard.problem();
        Optional<String> hang = parts.features.ability.problem(context.host().nanoTime());
        if (hang.isPresent()) {
            return hang;
        } else if (repair.isPresent()) {
            return repair;
        } else if (difference.isPresent()) {
            return difference;
        } else if (!parts.loop.current().isMember()) {
            return parts.features.restoredLog.problem().or(() -> Optional.of("not a member of the group"));
        } else if (parts.loop.end().progress().leader().isEmpty()) {
            return Optional.of("no leader is known");
        } else if (context.space().isFull()) {
            return Optional.of("the disk is nearly full");
        }
        return parts.loop
                .end()
                .progress()
                .fetch()
                .map(fetch -> "fetches a snapshot from " + fetch.from())
                .or(context.problems()::problem)
                .or(this::lag)
                .or(parts.features.initialVersion::problem);
    }

    private Optional<String> lag() {
        return parts.features.catchUp.isReachedBy(parts.apply.appliedIndex())
                ? Optional.empty()
                : Optional.of("catches up with the leader");
    }
}
