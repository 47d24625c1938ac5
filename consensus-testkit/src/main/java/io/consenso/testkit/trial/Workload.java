// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Schema;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.trial.internal.load.Requests;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/** The requests of the clients in a trial. The same seed gives the same requests. */
@FunctionalInterface
public interface Workload {
    /**
     * Returns the next request of a client.
     *
     * @param random the only permitted source of randomness
     * @param client the number of the client, from 0 on
     */
    Request next(RandomGenerator random, int client);

    /** Returns a workload of commands that all affect the same object. */
    static Workload commands(Function<RandomGenerator, Bytes> command) {
        return (random, _) -> Request.command("", command.apply(random));
    }

    /** Returns a workload of random commands for a {@link io.consenso.TypedStateMachine}. */
    static <C> Workload commands(Schema<C, ?, ?, ?> schema, Function<RandomGenerator, ? extends C> command) {
        return (random, _) -> Request.command("", schema, command.apply(random));
    }

    /**
     * Returns a workload whose clients choose their requests from their earlier outcomes. Pass it to the trial as it is;
     * its own {@link #next} throws {@link IllegalStateException}.
     *
     * @param clients returns a new client for a number, in each run and group. Clients must share no mutable state, or
     *     a seed does not repeat its run
     */
    static Workload perClient(IntFunction<? extends SimulatedClient> clients) {
        return new Requests.PerClient(clients);
    }

    /**
     * Returns a workload for a {@link RegisterMachine}: reads, writes, conditional writes, sums, and lists to which
     * each operation appends a unique tag. Lost, repeated and reordered commands are visible.
     *
     * @param keys the number of registers of each sort; clients conflict more often with fewer registers
     */
    static Workload registers(int keys) {
        return new RegisterWorkload(keys);
    }

    /** A simulated client that learns the outcomes of its requests. An exception from a method fails the run. */
    interface SimulatedClient {
        /**
         * Returns the next request. Earlier ones may still be open. The trial may discard the request without an outcome,
         * for example if it needs a query.
         *
         * @param random the only permitted source of randomness
         */
        Request next(RandomGenerator random);

        /** Receives the reply to a request. For a typed state machine, decode it with {@link Schema#replies}. */
        void replied(Request request, Bytes reply);

        /**
         * Receives the failure of a request; by default does nothing.
         *
         * @param failure {@link ConsensusException.Rejected} if the state machine threw, {@link
         *     ConsensusException.OutcomeUnknown} if the request may take effect, and otherwise why it was refused
         */
        default void failed(Request request, ConsensusException failure) {}
    }

    /**
     * A request.
     *
     * @param key the object that it affects; requests with different keys must be independent and are checked
     *     separately; {@code ""} if all requests depend on each other. A timer has the key of the command that sets it
     * @param payload the command or query as the state machine receives it
     * @param isQuery whether it is a query
     */
    record Request(String key, Bytes payload, boolean isQuery) {
        /** Returns a command for {@code StateMachine.apply}. */
        public static Request command(String key, Bytes payload) {
            return new Request(key, payload, false);
        }

        /** Returns a linearizable query for {@code StateMachine.query}. */
        public static Request query(String key, Bytes payload) {
            return new Request(key, payload, true);
        }

        /** Returns a typed command. */
        public static <C> Request command(String key, Schema<C, ?, ?, ?> schema, C command) {
            return command(key, schema.commands().encode(command));
        }

        /** Returns a typed, linearizable query. */
        public static <Q> Request query(String key, Schema<?, Q, ?, ?> schema, Q query) {
            return query(key, schema.queries().encode(query));
        }
    }
}
