// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import io.consenso.testkit.history.Model;
import io.consenso.testkit.history.Operation;
import io.consenso.testkit.history.Operation.Kind;
import io.consenso.testkit.history.Operation.Outcome;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * Checks whether the order in which commands were applied explains a history. It nearly always does, and the check
 * takes linear time, while the search for any order may take very long. If this order does not explain the history,
 * another order may.
 *
 * <p>Commands keep their order. Each query is placed at the earliest possible position whose state gives its reply. The
 * model only moves forward.
 */
final class AppliedOrder<S> {
    private final Model<S> model;
    private final IntPredicate takesNotice;
    private final AgreementCheck agreement;
    private final List<Operation> commands;

    /** The answered queries that have no position yet, in the order of their invocation. */
    private final Deque<Operation> queries = new ArrayDeque<>();

    /** @param takesNotice gives the model its next {@link Notice} before the command at this place, if any */
    AppliedOrder(Model<S> model, IntPredicate takesNotice, AgreementCheck agreement, List<Operation> operations) {
        this.model = model;
        this.takesNotice = takesNotice;
        this.agreement = agreement;
        commands = operations.stream()
                .filter(operation -> operation.kind() == Kind.COMMAND && agreement.timesApplied(operation.id()) > 0)
                // A retry that was applied counts as failed, because it must have no effect.
                .filter(operation -> operation.outcome() != Outcome.FAILED)
                .sorted(Comparator.comparingInt(operation -> agreement.placeOf(operation.id())))
                .toList();
        operations.stream()
                .filter(operation -> operation.kind() == Kind.QUERY && operation.outcome() == Outcome.OK)
                .forEach(queries::add);
    }

    /** Returns the first operation whose reply or time the order does not explain. */
    Optional<Operation> unexplained() {
        long[] returnedFirst = new long[commands.size() + 1];
        returnedFirst[commands.size()] = Long.MAX_VALUE;
        for (int i = commands.size() - 1; i >= 0; i--) {
            returnedFirst[i] = Math.min(returnedFirst[i + 1], returned(commands.get(i)));
        }
        S state = model.initial();
        for (int i = 0; i < commands.size(); i++) {
            Operation command = commands.get(i);
            Optional<Operation> overtaken = placeQueriesBefore(agreement.placeOf(command.id()), state, returnedFirst[i])
                    .filter(query -> query.precedes(command));
            if (overtaken.isPresent()) {
                return overtaken;
            }
            Model.Step<S> step = model.step(state, command);
            if (returnedFirst[i] < command.invoked().place() || !explains(command, step)) {
                return Optional.of(command);
            }
            state = step.next();
        }
        return placeQueriesBefore(Integer.MAX_VALUE, state, Long.MAX_VALUE);
    }

    /** As {@link #placeQueries}, but also after each notice before the command at this place. */
    private Optional<Operation> placeQueriesBefore(int place, S state, long returnedFirst) {
        Optional<Operation> unplaced = placeQueries(state, returnedFirst);
        while (takesNotice.test(place)) {
            unplaced = placeQueries(state, returnedFirst);
        }
        return unplaced;
    }

    /**
     * Places the queries that this state explains and that nothing without a position precedes. Returns the query that has
     * returned first of those that the state does not explain.
     *
     * @param returnedFirst when the first of the remaining commands has returned
     */
    private Optional<Operation> placeQueries(S state, long returnedFirst) {
        Operation first = null;
        for (Iterator<Operation> each = queries.iterator(); each.hasNext(); ) {
            Operation query = each.next();
            if (returnedFirst < query.invoked().place() || (first != null && first.precedes(query))) {
                break;
            }
            if (explains(query, model.step(state, query))) {
                each.remove();
            } else if (first == null || returned(query) < returned(first)) {
                first = query;
            }
        }
        return Optional.ofNullable(first);
    }

    private boolean explains(Operation operation, Model.Step<S> step) {
        return step.reply()
                .filter(reply -> operation.outcome() != Outcome.OK || model.explains(operation, reply))
                .isPresent();
    }

    private static long returned(Operation operation) {
        return operation.outcome() == Outcome.OK ? operation.returned().place() : Long.MAX_VALUE;
    }
}
