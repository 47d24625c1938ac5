// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.Role;
import io.consenso.Status;
import io.consenso.internal.advice.WaitLog;
import io.consenso.runtime.LeaderCalls;
import io.consenso.runtime.NodeAccess;
import io.consenso.runtime.Replica;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/** Takes the steps of the autopilot, one at a time, and tells operators what it waits for. One thread at a time. */
final class StepExecutor {
    private static final Logger LOG = ForeignText.logger(Autopilot.class);

    private final Replica replica;
    private final String name;
    private final AutopilotOptions options;
    private final Runnable onEnd;
    private final WaitLog waits;
    private Optional<Attempt> last = Optional.empty();

    /** The last attempt of each step that is still possible. */
    private final Map<Step, Attempt> attempts = new HashMap<>();

    private Optional<CompletableFuture<Bytes>> waking = Optional.empty();

    /**
     * @param failure completes with the reason, or empty after a success
     * @param failureBefore that of the previous attempt
     */
    private record Attempt(
            long index, long atNanos, CompletableFuture<Optional<String>> failure, Optional<String> failureBefore) {
        Optional<String> lastFailure() {
            return failure.getNow(failureBefore);
        }
    }

    /**
     * @param waitLevel the level at which expected waits are logged
     * @param onEnd runs when a step has succeeded or failed
     */
    StepExecutor(Replica replica, String name, AutopilotOptions options, Level waitLevel, Runnable onEnd) {
        this.onEnd = onEnd;
        this.replica = replica;
        this.name = name;
        this.options = options;
        waits = new WaitLog(
                LOG,
                name,
                waitLevel,
                2 * options.freshNanos(),
                options.interval().toNanos());
    }

    /**
     * Takes the first step that has not been tried, or else the one that has waited longest. So a step that is refused for
     * ever keeps the group from no other.
     *
     * @param steps at least one; the first is shown
     * @param status that on which the steps are based
     * @param approval tells whether a change of the members may begin; see {@link ApprovedMembers}
     */
    void take(List<Step> steps, Status status, BooleanSupplier approval, long nowNanos) {
        attempts.keySet().retainAll(steps);
        long index = status.membership().index();
        // The future of an addition lasts until the member has caught up, but the members show that it has begun.
        boolean isBusy = last.filter(attempt -> !attempt.failure().isDone() && attempt.index() == index)
                .isPresent();
        // While a step is in progress, do not ask for approval: the source would take the question as the end of that
        // step.
        boolean isApproved = isBusy || approval.getAsBoolean();
        // Ending a change needs no approval, because it keeps the voters.
        Predicate<Step> isHeldBack = step -> !isApproved
                && step instanceof Step.Change
                && status.membership().change().isEmpty();
        steps.stream()
                .filter(isHeldBack.negate())
                .filter(step -> !isBusy && isOwn(step, status) && waitedNanos(step, nowNanos) >= options.freshNanos())
                .min(Comparator.comparingLong(step -> -waitedNanos(step, nowNanos)))
                .ifPresent(step -> attempt(step, index, nowNanos));
        String remark = isHeldBack.test(steps.getFirst())
                ? ", once the source of the wanted members has seen the last change"
                : failureOf(steps.getFirst())
                        .map(why -> ", but that fails: " + why)
                        .orElse("");
        replica.advise(waits.update(steps.getFirst().advice().map(advice -> advice.append(remark)), nowNanos));
    }

    /**
     * A replica that sleeps does not notice that its leader is gone, so no leader would take the next step. One
     * success is enough, because a leader without an autopilot is always silent.
     */
    void wakeIf(boolean isLeaderGone) {
        if (!isLeaderGone) {
            waking = Optional.empty();
        } else if (waking.isEmpty() || waking.get().isCompletedExceptionally()) {
            waking = Optional.of(NodeAccess.wake(replica));
        }
    }

    private long waitedNanos(Step step, long nowNanos) {
        Attempt attempt = attempts.get(step);
        return attempt == null ? Long.MAX_VALUE : nowNanos - attempt.atNanos();
    }

    private Optional<String> failureOf(Step step) {
        return Optional.ofNullable(attempts.get(step)).flatMap(Attempt::lastFailure);
    }

    private void attempt(Step step, long index, long nowNanos) {
        LOG.atLevel(attempts.containsKey(step) ? Level.DEBUG : Level.INFO)
                .log("{}: {}", name, step.advice().orElseThrow().text());
        Attempt attempt = new Attempt(index, nowNanos, begin(step), failureOf(step));
        attempts.put(step, attempt);
        last = Optional.of(attempt);
        var _ = attempt.failure().thenRun(onEnd);
    }

    private static boolean isOwn(Step step, Status status) {
        boolean leads = status.role() == Role.LEADER && status.membership().index() <= status.commitIndex();
        return switch (step) {
            case Step.Found _ -> true;
            case Step.Change _, Step.HandOver _ -> leads;
            case Step.Rest _, Step.Wait _ -> false;
        };
    }

    /** A step is based on what this leader knows, so its call must not be forwarded to the next one. */
    private CompletableFuture<Optional<String>> begin(Step step) {
        CompletableFuture<?> done;
        try {
            done = switch (step) {
                case Step.Found found -> {
                    replica.found(found.founders());
                    yield CompletableFuture.completedFuture(true);
                }
                case Step.Change change -> LeaderCalls.of(replica).changeMembership(change.next());
                case Step.HandOver handOver -> LeaderCalls.of(replica).transferLeadership(handOver.to());
                case Step.Rest _, Step.Wait _ -> CompletableFuture.completedFuture(true);
            };
        } catch (IllegalArgumentException e) {
            done = CompletableFuture.failedFuture(e);
        }
        return done.handle((_, failure) -> Optional.ofNullable(failure).map(ForeignText::reason));
    }

    /** Warns of a wait that has become overdue while the autopilot rests. Any thread. */
    void logWait(long nowNanos) {
        waits.tick(nowNanos);
    }
}
