// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Schema;
import io.consenso.SimpleStateMachine;
import io.consenso.StateMachine;
import io.consenso.TypedRequest;
import io.consenso.engine.EngineFactory;
import io.consenso.testkit.trial.internal.driver.SoleReplica;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Drives one state machine in a unit test: commands, queries, a clock, timers, events, sessions and versions.
 *
 * <pre>{@code
 * try (var seats = StateMachineDriver.start(Raft.engine(), Seats.SCHEMA, Seats::new)) {
 *     seats.propose(new Hold("A1"));
 *     seats.advance(Duration.ofMinutes(10));
 *     assertThat(seats.events()).containsExactly(new Held("A1"), new Released("A1"));
 * }
 * }</pre>
 *
 * <p>The state machine runs on a real replica, which is the only member of a simulated group. So rejections, limits and
 * snapshots are those of production, in the heap and on disk. The same calls always give the same times and random
 * numbers. The clock starts at 2026-01-01T00:00:00Z, and only {@link #advance} moves it. Each method returns after the
 * timers that are due have fired.
 *
 * <p>The methods throw {@link AssertionError} if the replica halts, or if {@code versionRaised} or {@code restore}
 * throws. Not thread-safe.
 *
 * @param <C> the commands
 * @param <Q> the queries
 * @param <R> the replies to commands and queries
 * @param <E> the events
 */
public final class StateMachineDriver<C, Q, R, E> implements AutoCloseable {
    private final SoleReplica replica;
    private final Schema<C, Q, R, E> schema;

    StateMachineDriver(SoleReplica replica, Schema<C, Q, R, E> schema) {
        this.replica = replica;
        this.schema = schema;
    }

    /**
     * Starts an empty state machine at version 1. The supplier returns a new one at each call. For plain bytes, pass
     * {@code Schema.of(Codec.BYTES, Codec.BYTES)}.
     */
    public static <C, Q, R, E> StateMachineDriver<C, Q, R, E> start(
            EngineFactory<?> engine, Schema<C, Q, R, E> schema, Supplier<? extends StateMachine> machines) {
        return start(engine, schema, ApplicationBuild.of(1, machines));
    }

    /** Starts an empty state machine, and raises the group to the version of its build. */
    public static <C, Q, R, E> StateMachineDriver<C, Q, R, E> start(
            EngineFactory<?> engine, Schema<C, Q, R, E> schema, ApplicationBuild<?> build) {
        SoleReplica replica = new SoleReplica(engine, build.parts(), nameOf("the", build));
        replica.start();
        return new StateMachineDriver<>(replica, schema);
    }

    private static String nameOf(String article, ApplicationBuild<?> build) {
        return article + " build of version " + build.parts().version();
    }

    /**
     * Applies a command and returns its reply.
     *
     * @throws ConsensusException.Rejected if the state machine throws; its effects and its writes to tables are undone
     */
    public R propose(C command) {
        return schema.replies().decode(replica.propose(schema.commands().encode(command)));
    }

    /** Applies a command like {@link #propose}, and returns the type of reply that the command declares. */
    @SuppressWarnings("unchecked") // the request declares that it is a C, and that its reply is a T
    public <T extends R> T submit(TypedRequest<? extends C, T> command) {
        return (T) propose((C) command);
    }

    /** Answers a query like {@link #query(Object)}, and returns the type of reply that the query declares. */
    @SuppressWarnings("unchecked") // the request declares that it is a Q, and that its reply is a T
    public <T extends R> T ask(TypedRequest<? extends Q, T> query) {
        return (T) query((Q) query);
    }

    /**
     * Returns the answer to a query. If the state machine throws, so does this method, with the same exception.
     */
    public R query(Q query) {
        return schema.replies().decode(replica.query(schema.queries().encode(query)));
    }

    /** Returns the answer to a query without content, which {@link SimpleStateMachine} answers. */
    public R query() {
        return schema.replies().decode(replica.query(Bytes.EMPTY));
    }

    /**
     * Runs a function on the state machine or on a view of it, such as a {@code TableView}. It must change nothing.
     *
     * @throws IllegalArgumentException if neither has this type
     */
    public <V, T> T read(Class<V> type, Function<? super V, ? extends T> function) {
        return replica.read(type, function);
    }

    /** Returns all events since the start, in the order of the feed. */
    public List<E> events() {
        return replica.calls().stream()
                .flatMap(call -> call.outcome().events().stream())
                .map(schema.events()::decode)
                .toList();
    }

    /** Returns the time that the next command gets, in milliseconds since the epoch. */
    public long timeMillis() {
        return replica.timeMillis();
    }

    /**
     * Moves the clock forward by whole milliseconds. Each timer on the way fires at exactly its time. That includes
     * lease timers, which start again at each {@link #restart} and {@link #upgrade}.
     *
     * @throws IllegalArgumentException if the time is negative
     */
    public void advance(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("the time of a log does not go back: " + time);
        }
        replica.advanceTo(Math.addExact(timeMillis(), time.toMillis()));
    }

    /**
     * Ends the session of the commands so far, so that the state machine gets {@code sessionExpired}. The next command
     * has a new session. Neither time nor a restart ends one.
     *
     * @throws IllegalStateException if there was no command since the start or the last call
     */
    public void expireSession() {
        replica.expireSession();
    }

    /** Takes a snapshot, and replaces the state machine with a new one that restores it. */
    public void restart() {
        replica.restart();
    }

    /**
     * Replaces the state machine with one of a new build. That restores the snapshot of the last {@link #restart}, if
     * any, and applies the later commands again. Then the group rises to the version of the build.
     *
     * @return a driver of the same replica with the new codecs; closing either closes both
     * @throws AssertionError if a command has another outcome than before
     * @throws IllegalArgumentException if the build has a lower version
     */
    public <C2, Q2, R2, E2> StateMachineDriver<C2, Q2, R2, E2> upgrade(
            Schema<C2, Q2, R2, E2> newSchema, ApplicationBuild<?> newBuild) {
        replica.restart(newBuild.parts(), nameOf("the new", newBuild));
        return new StateMachineDriver<>(replica, newSchema);
    }

    /** Closes the state machine and deletes its files. Calling it again has no effect. */
    @Override
    public void close() {
        replica.close();
    }
}
