// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.ForeignText;
import io.consenso.Role;
import io.consenso.Status;
import io.consenso.runtime.Replica;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Takes the steps of the autopilot, one at a time, and tells operators what it waits for. One thread at a time. */
final class Actions {
    private static final Logger LOG = LoggerFactory.getLogger(Autopilot.class);

    private final Replica replica;
    private final String name;
    private final AutopilotOptions options;
    private Optional<Attempt> last = Optional.empty();
    private OptionalLong waitsSinceNanos = OptionalLong.empty();
    private Optional<String> logged = Optional.empty();

    /** @param failure completes with the reason, or empty after a success */
    private record Attempt(Step step, long index, long atNanos, CompletableFuture<Optional<String>> failure) {}

    Actions(Replica replica, String name, AutopilotOptions options) {
        this.replica = replica;
        this.name = name;
        this.options = options;
    }

    /** @param status that on which the step is based */
    void take(Step step, Status status, long nowNanos) {
        Optional<Attempt> same = last.filter(attempt -> attempt.step().equals(step));
        Optional<String> failure = same.flatMap(attempt -> attempt.failure().getNow(Optional.empty()));
        long index = status.membership().index();
        // The future of an addition lasts until the member has caught up, but the members show that it has begun.
        boolean isBusy = last.filter(attempt -> !attempt.failure().isDone() && attempt.index() == index)
                .isPresent();
        boolean isTooSoon = same.filter(attempt -> nowNanos - attempt.atNanos() < options.freshNanos())
                .isPresent();
        if (!isBusy && !isTooSoon && isOwn(step, status)) {
            LOG.atLevel(same.isEmpty() ? Level.INFO : Level.DEBUG)
                    .log("{}: {}", name, step.advice().orElseThrow());
            last = Optional.of(new Attempt(step, index, nowNanos, begin(step)));
        }
        advise(
                step.advice()
                        .map(text -> failure.map(why -> text + ", but that fails: " + why)
                                .orElse(text)),
                nowNanos);
    }

    private static boolean isOwn(Step step, Status status) {
        boolean leads = status.role() == Role.LEADER && status.membership().index() <= status.commitIndex();
        return step instanceof Step.Found || (leads && (step instanceof Step.Change || step instanceof Step.HandOver));
    }

    private CompletableFuture<Optional<String>> begin(Step step) {
        CompletableFuture<?> done = CompletableFuture.completedFuture(true);
        try {
            if (step instanceof Step.Found found) {
                replica.found(found.founders());
            } else if (step instanceof Step.Change change) {
                done = replica.changeMembership(change.next());
            } else if (step instanceof Step.HandOver handOver) {
                done = replica.transferLeadership(handOver.to());
            }
        } catch (IllegalArgumentException e) {
            done = CompletableFuture.failedFuture(e);
        }
        return done.handle((result, failure) -> Optional.ofNullable(failure).map(ForeignText::reason));
    }

    /** Warns only of what lasts, because each restart of a member causes a short wait. */
    private void advise(Optional<String> advice, long nowNanos) {
        replica.advise(advice);
        if (advice.isEmpty()) {
            logged.ifPresent(warning -> LOG.info("{}: the group has the wanted members, and all are ready", name));
            logged = advice;
            waitsSinceNanos = OptionalLong.empty();
        } else if (waitsSinceNanos.isEmpty()) {
            waitsSinceNanos = OptionalLong.of(nowNanos);
        } else if (!advice.equals(logged) && nowNanos - waitsSinceNanos.getAsLong() >= 2 * options.freshNanos()) {
            LOG.warn("{}: {}", name, ForeignText.line(advice.get()));
            logged = advice;
            waitsSinceNanos = OptionalLong.of(nowNanos);
        }
    }
}
