// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.history;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.testkit.history.Operation.Kind;
import io.consenso.testkit.history.Operation.Moment;
import io.consenso.testkit.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the requests and results of all clients in their order (Herlihy and Wing, 1990, "Linearizability: a
 * correctness condition for concurrent objects", section 2.1). Not thread-safe.
 *
 * <p>Record the invocation before the request is sent, and the result as soon as it is known:
 *
 * <pre>{@code
 * long id = history.command(client, key, command);
 * replica.propose(command).whenComplete((reply, failure) -> history.complete(id, reply, failure));
 * }</pre>
 */
public final class History {
    private final LongSupplier nanos;
    private final List<Operation> operations = new ArrayList<>();
    private final Map<Long, Operation> pending = new LinkedHashMap<>();
    private long nextPlace;

    /** Creates an empty history. The clock returns virtual nanoseconds for readers; it does not define the order. */
    public History(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /**
     * Records that a client sends a command, and returns the id of the operation.
     *
     * @param key the object that the command affects; empty if it may affect several, and then the whole history is
     *     checked together
     */
    public long command(long client, String key, Bytes command) {
        return invoke(client, Kind.COMMAND, key, command);
    }

    /** Records that a client sends a query; otherwise as {@link #command}. */
    public long query(long client, String key, Bytes query) {
        return invoke(client, Kind.QUERY, key, query);
    }

    private long invoke(long client, Kind kind, String key, Bytes asked) {
        long id = operations.size();
        Operation operation =
                new Operation(id, client, kind, key, asked, nextMoment(), Moment.NEVER, Outcome.PENDING, Bytes.EMPTY);
        operations.add(operation);
        pending.put(id, operation);
        return id;
    }

    /** Records a reply. Throws {@link IllegalStateException} if the id is unknown or the operation complete. */
    public void ok(long id, Bytes reply) {
        complete(id, Outcome.OK, reply);
    }

    /** Records that the operation was not executed and never will be. Throws as {@link #ok}. */
    public void failed(long id) {
        complete(id, Outcome.FAILED, Bytes.EMPTY);
    }

    /** Records that the operation may have been executed or may be executed later. Throws as {@link #ok}. */
    public void unknown(long id) {
        complete(id, Outcome.UNKNOWN, Bytes.EMPTY);
    }

    /**
     * Records the result of a future. A {@link ConsensusException} says by {@link ConsensusException#mayBeApplied()}
     * whether the operation has failed; any other exception leaves the outcome unknown. A rejection by the state
     * machine counts as a reply, see {@link #rejection}. Throws as {@link #ok}.
     */
    public void complete(long id, @Nullable Bytes reply, @Nullable Throwable failure) {
        if (failure == null && reply != null) {
            ok(id, reply);
        } else if (failure instanceof ConsensusException.Rejected rejected) {
            ok(id, rejection(rejected));
        } else if (failure instanceof ConsensusException known && !known.mayBeApplied()) {
            failed(id);
        } else {
            unknown(id);
        }
    }

    /** Returns the reply that represents an exception of the state machine, in histories and in models. */
    public static Bytes rejection(ConsensusException.Rejected rejected) {
        return Bytes.ofUtf8(Operation.REJECTED + rejected.getMessage());
    }

    private void complete(long id, Outcome outcome, Bytes reply) {
        if (id < 0 || id >= operations.size()) {
            throw new IllegalStateException("no invocation of operation " + id);
        }
        Operation operation = operations.get((int) id);
        if (operation.outcome() != Outcome.PENDING) {
            throw new IllegalStateException("operation " + id + " completes a second time: " + operation);
        }
        pending.remove(id);
        operations.set((int) id, operation.completed(nextMoment(), outcome, reply));
    }

    private Moment nextMoment() {
        return new Moment(nextPlace++, nanos.getAsLong());
    }

    /** Returns a view of all operations in the order of their invocation. */
    public List<Operation> operations() {
        return Collections.unmodifiableList(operations);
    }

    /** Returns the operations without a result, in the order of their invocation. */
    public List<Operation> open() {
        return List.copyOf(pending.values());
    }

    /** Returns the number of operations. */
    public int size() {
        return operations.size();
    }

    /** Returns the number of operations with this outcome. */
    public long count(Outcome outcome) {
        return operations.stream()
                .filter(operation -> operation.outcome() == outcome)
                .count();
    }
}
