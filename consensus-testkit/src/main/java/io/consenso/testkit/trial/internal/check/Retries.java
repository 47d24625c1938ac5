// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import io.consenso.Bytes;
import io.consenso.ConsensusException.Rejected;
import io.consenso.testkit.history.History;
import io.consenso.testkit.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The commands that the clients of a group have sent more than once. For the library, each attempt is a command of its
 * own, so the recorded history has an operation for each. For the application, all attempts are one operation.
 */
public final class Retries {
    private final List<List<Long>> commands = new ArrayList<>();

    /** Adds the operations of a command's attempts. The list may still grow. */
    public void add(List<Long> attempts) {
        commands.add(attempts);
    }

    /** Adds the number of retried commands to the effects of a report. */
    public void countIn(Map<String, Long> effects, AgreementCheck agreement) {
        for (List<Long> attempts : commands) {
            effects.merge("retried commands", 1L, Long::sum);
            if (attempts.stream().mapToInt(agreement::timesApplied).sum() > 1) {
                effects.merge("retried commands that arrived twice", 1L, Long::sum);
            }
        }
    }

    /** Returns whether a reply in a history is a rejection that an idempotency key does not remember. */
    public static boolean saysNotYet(Bytes reply) {
        return Stream.of("TOO_EARLY", "NO_INDEX").anyMatch(code -> startsWith(reply, new Rejected(code, "")));
    }

    private static boolean startsWith(Bytes reply, Rejected start) {
        return reply.toUtf8().startsWith(History.rejection(start).toUtf8());
    }

    /**
     * Returns the history with one operation for each command. That is the attempt that was applied first, and it ends
     * with the final outcome. The other attempts must have no effect, so they count as failed.
     *
     * @throws AssertionError if the state machine gave two attempts different outcomes
     */
    History merge(History history, AgreementCheck agreement) {
        List<Operation> operations = history.operations();
        Map<Long, Operation> endings = new HashMap<>();
        Set<Long> withoutEffect = new HashSet<>();
        for (List<Long> all : commands) {
            List<Operation> attempts = all.stream()
                    .map(id -> operations.get(id.intValue()))
                    .filter(attempt -> attempt.outcome() != Operation.Outcome.FAILED)
                    .filter(attempt ->
                            !saysNotYet(agreement.replyTo(attempt.id()).orElse(attempt.reply())))
                    .toList();
            List<Operation> applied = attempts.stream()
                    .filter(attempt -> agreement.timesApplied(attempt.id()) > 0)
                    .sorted(Comparator.comparingInt(attempt -> agreement.placeOf(attempt.id())))
                    .toList();
            applied.forEach(attempt -> requireSameOutcome(applied.getFirst(), attempt, agreement));
            if (attempts.size() > 1) {
                Operation last = attempts.getLast();
                long effective = (applied.isEmpty() ? last : applied.getFirst()).id();
                endings.put(effective, last);
                attempts.stream()
                        .map(Operation::id)
                        .filter(id -> id != effective)
                        .forEach(withoutEffect::add);
            }
        }
        return endings.isEmpty() ? history : rewritten(operations, endings, withoutEffect);
    }

    /** Two builds may word a rejection differently. */
    private static void requireSameOutcome(Operation first, Operation later, AgreementCheck agreement) {
        Bytes one = agreement.replyTo(first.id()).orElseThrow();
        Bytes other = agreement.replyTo(later.id()).orElseThrow();
        boolean wasRejected = startsWith(one, new Rejected(""));
        boolean isRejected = startsWith(other, new Rejected(""));
        if (!one.equals(other) && !(wasRejected && isRejected)) {
            throw new AssertionError("a retry does not get the first outcome: the state machine "
                    + (wasRejected ? "rejected" : "accepted") + " operation " + first.id() + " of " + first + ", and "
                    + (isRejected ? "rejected" : wasRejected ? "accepted" : "gave another reply to")
                    + " the same command as operation " + later.id());
        }
    }

    /** Records all operations again, in the same order and so with the same ids. */
    private static History rewritten(List<Operation> operations, Map<Long, Operation> endings, Set<Long> failed) {
        long[] nanos = {0};
        History merged = new History(() -> nanos[0]);
        List<Map.Entry<Operation.Moment, Runnable>> events = new ArrayList<>();
        for (Operation each : operations) {
            events.add(Map.entry(
                    each.invoked(),
                    each.kind() == Operation.Kind.QUERY
                            ? () -> merged.query(each.client(), each.key(), each.asked())
                            : () -> merged.command(each.client(), each.key(), each.asked())));
            Operation end = endings.getOrDefault(each.id(), each);
            events.add(Map.entry(
                    end.returned(),
                    switch (failed.contains(each.id()) ? Operation.Outcome.FAILED : end.outcome()) {
                        case OK -> () -> merged.ok(each.id(), end.reply());
                        case FAILED -> () -> merged.failed(each.id());
                        case UNKNOWN, PENDING -> () -> merged.unknown(each.id());
                    }));
        }
        events.sort(Comparator.comparingLong(event -> event.getKey().place()));
        for (Map.Entry<Operation.Moment, Runnable> event : events) {
            nanos[0] = event.getKey().nanos();
            event.getValue().run();
        }
        return merged;
    }
}
