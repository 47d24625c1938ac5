// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.history;

import io.consenso.testkit.history.Operation.Kind;
import io.consenso.testkit.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks whether a history is linearizable: whether each operation can take effect at one point in time between its
 * invocation and its return, so that a single copy of the state gives the same replies (Herlihy and Wing, 1990).
 *
 * <p>Objects are checked separately: a history is linearizable if and only if its part for each object is (section 3.3,
 * "locality"). The search is that of Wing and Gong (1993) in the form of Lowe (2017, "Testing for linearizability").
 * The problem is NP-complete (Gibbons and Korach, 1997), so the search is bounded.
 *
 * <p>An operation of unknown outcome may have been executed at any time after its invocation, or not at all. A failed
 * operation must not have been executed: a reply that depends on it makes the history not linearizable.
 */
public final class Linearizability {
    /** The default bound of a search, in configurations for each object. */
    public static final long CONFIGURATIONS_MAX = 1_000_000;

    private Linearizability() {}

    /** The result of a check. */
    public enum Verdict {
        /** The history is linearizable. */
        LINEARIZABLE,
        /** The history is not linearizable. */
        NOT_LINEARIZABLE,
        /** The search reached its bound without a result. */
        GAVE_UP
    }

    /**
     * The result of a check.
     *
     * @param verdict the result for the whole history
     * @param key the first object that is not linearizable, or else the first whose search reached its bound; empty if
     *     there is none or the history was checked together
     * @param report a counterexample as a timeline, or what was checked
     * @param configurations the maximum number of searched configurations of an object
     */
    public record Result(Verdict verdict, String key, String report, long configurations) {
        /** Returns whether the history is linearizable. */
        public boolean isLinearizable() {
            return verdict == Verdict.LINEARIZABLE;
        }

        /** Throws {@link AssertionError} with the report unless the history is linearizable. */
        public void requireLinearizable() {
            if (!isLinearizable()) {
                throw new AssertionError(report);
            }
        }
    }

    /** Checks a history with the bound {@link #CONFIGURATIONS_MAX}. */
    public static Result check(History history, Model<?> model) {
        return check(history, model, CONFIGURATIONS_MAX);
    }

    /** Checks a history with this bound of configurations for each object. */
    public static Result check(History history, Model<?> model, long configurationsMax) {
        return check(history.operations(), model, configurationsMax);
    }

    static <S> Result check(List<Operation> operations, Model<S> model, long configurationsMax) {
        Map<String, List<Operation>> objects = byKey(operations);
        long most = 0;
        String givenUp = null;
        for (Map.Entry<String, List<Operation>> object : objects.entrySet()) {
            Searched searched = search(object.getValue(), model, configurationsMax);
            most = Math.max(most, searched.configurations());
            if (searched.verdict() == Verdict.NOT_LINEARIZABLE) {
                String report = CounterExample.of(object.getKey(), object.getValue(), model, configurationsMax);
                return new Result(searched.verdict(), object.getKey(), report, searched.configurations());
            }
            if (searched.verdict() == Verdict.GAVE_UP && givenUp == null) {
                givenUp = object.getKey();
            }
        }
        if (givenUp != null) {
            return givenUp(givenUp, objects, configurationsMax);
        }
        String report = "linearizable: " + operations.size() + " operations on " + objects.size() + " objects";
        return new Result(Verdict.LINEARIZABLE, "", report, most);
    }

    private record Searched(Verdict verdict, long configurations) {}

    /** A method of its own, so that the memory of a search, up to 400 MB, is free before the next one. */
    private static <S> Searched search(List<Operation> operations, Model<S> model, long configurationsMax) {
        Search<S> search = new Search<>(operations, model, configurationsMax);
        return new Searched(search.run(), search.configurations());
    }

    private static Result givenUp(String key, Map<String, List<Operation>> objects, long configurationsMax) {
        int size = objects.getOrDefault(key, List.of()).size();
        String report = "gave up on key \"" + key + "\" with " + size + " operations after " + configurationsMax
                + " configurations: whether they are linearizable is unknown; allow more configurations, or let fewer clients ask at the same time";
        return new Result(Verdict.GAVE_UP, key, report, configurationsMax);
    }

    /** Groups the operations by object; all in one group if an operation may affect several objects. */
    private static Map<String, List<Operation>> byKey(List<Operation> operations) {
        Map<String, List<Operation>> objects = new TreeMap<>();
        boolean isOnePiece =
                operations.stream().anyMatch(operation -> operation.key().isEmpty() && mayMatter(operation));
        for (Operation operation : operations) {
            if (mayMatter(operation)) {
                objects.computeIfAbsent(isOnePiece ? "" : operation.key(), _ -> new ArrayList<>())
                        .add(operation);
            }
        }
        return objects;
    }

    private static boolean mayMatter(Operation operation) {
        return operation.outcome() == Outcome.OK || (operation.isUncertain() && operation.kind() == Kind.COMMAND);
    }
}
