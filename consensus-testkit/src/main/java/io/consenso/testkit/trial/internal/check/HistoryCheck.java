// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import io.consenso.testkit.history.History;
import io.consenso.testkit.history.Linearizability;
import io.consenso.testkit.history.Model;
import io.consenso.testkit.history.Operation;
import io.consenso.testkit.trial.internal.environment.Machines;
import io.consenso.testkit.trial.internal.environment.Rollout;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/** Compares the results that clients received with the commands that replicas applied. */
public record HistoryCheck(History history, AgreementCheck agreement) {
    public void requireExactlyOnce() {
        for (Operation operation : history.operations()) {
            int times = agreement.timesApplied(operation.id());
            if (operation.kind() == Operation.Kind.COMMAND && !isPossible(operation, times)) {
                throw new AssertionError(
                        "applied " + times + " times: operation " + operation.id() + " of " + operation);
            }
        }
    }

    /** Checks that those of these commands that were answered were applied in this order. */
    public void requireInOrder(List<Long> commands) {
        List<Integer> places = commands.stream()
                .filter(id -> history.operations().get(id.intValue()).outcome() == Operation.Outcome.OK)
                .filter(id -> agreement.timesApplied(id) > 0)
                .map(agreement::placeOf)
                .toList();
        if (!places.equals(places.stream().sorted().toList())) {
            throw new AssertionError("the operations " + commands + " of one caller are applied at " + places);
        }
    }

    /** Returns the check of the history in which all attempts of a command are one operation. */
    public HistoryCheck merging(Retries retries) {
        return new HistoryCheck(retries.merge(history, agreement), agreement);
    }

    /** Tries the order of the log first, which is nearly always an explanation, and then all others. */
    public void requireLinearizable(Model<?> model) {
        if (unexplained(model, _ -> false).isPresent()) {
            Linearizability.check(history, model).requireLinearizable();
        }
    }

    /**
     * Uses the state machine itself as the model. Other orders are tried only with one that is cheap to copy. Such a
     * copy knows no versions and no expired sessions, so they must not matter.
     */
    public void requireLinearizable(Machines<?> machines, Optional<Rollout> rollout, EffectsCheck effects) {
        try (ReplayedMachine model = new ReplayedMachine(machines, rollout, agreement, effects)) {
            Optional<Operation> unexplained = unexplained(model, model::takesNotice);
            if (unexplained.isEmpty()) {
                return;
            }
            String replies = model.describeReplies(unexplained.get());
            if (!machines.arePlain()
                    || rollout.isPresent()
                    || !unexplained(model, _ -> false).equals(unexplained)) {
                throw new AssertionError(
                        "not linearizable: one state machine that applies the log does not explain operation "
                                + unexplained.get().id() + " of " + unexplained.get() + replies);
            }
        }
        Model<?> copied = Model.ofApplied(machines::createPlain, operation -> agreement.appliedAs(operation.id()));
        Linearizability.check(history, copied).requireLinearizable();
    }

    private <T> Optional<Operation> unexplained(Model<T> model, IntPredicate takesNotice) {
        Map<String, List<Operation>> objects = new TreeMap<>();
        boolean isOne = history.operations().stream()
                .anyMatch(operation -> operation.key().isEmpty());
        for (Operation operation : history.operations()) {
            objects.computeIfAbsent(isOne ? "" : operation.key(), _ -> new ArrayList<>())
                    .add(operation);
        }
        for (List<Operation> operations : objects.values()) {
            Optional<Operation> unexplained =
                    new AppliedOrder<>(model, takesNotice, agreement, operations).unexplained();
            if (unexplained.isPresent()) {
                return unexplained;
            }
        }
        return Optional.empty();
    }

    /** Returns whether the result fits. A command is not applied if {@code decide} or {@code execute} throws. */
    private static boolean isPossible(Operation operation, int times) {
        return switch (operation.outcome()) {
            case OK -> times == 1 || (times == 0 && operation.isRejected());
            case FAILED -> times == 0;
            case UNKNOWN, PENDING -> times <= 1;
        };
    }
}
