// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.measure;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.LongFunction;

/** Clients of a simulated group. Each sends its next command when the last one has ended, and repeats one that failed. */
public final class SimulatedLoad {
    private final SimulatedCluster<RegisterMachine> cluster;
    private final Simulation simulation;
    private final Policy policy;
    private final List<Answer> answers = new ArrayList<>();

    /** The virtual times of the first attempt of a command, and of its answer. */
    public record Answer(long begunNanos, long atNanos) {}

    /**
     * How the clients behave.
     *
     * @param replica returns the replica to ask after this number of failures
     * @param command returns the command for the number of an attempt
     * @param timeout when an attempt counts as failed. A later answer is still recorded
     */
    private record Policy(
            IntFunction<PeerId> replica,
            LongFunction<Bytes> command,
            Duration afterAnswer,
            Duration afterFailure,
            Optional<Duration> timeout) {}

    private SimulatedLoad(SimulatedCluster<RegisterMachine> cluster, int clients, Policy policy) {
        this.cluster = cluster;
        this.simulation = cluster.simulation();
        this.policy = policy;
        for (int i = 0; i < clients; i++) {
            new Client().send(simulation.now());
        }
    }

    /** Starts clients that know the leader, and write without a pause. */
    public static SimulatedLoad atLeader(SimulatedCluster<RegisterMachine> cluster, int clients) {
        Bytes command = RegisterMachine.put("register", "x".repeat(100));
        IntFunction<PeerId> leader =
                _ -> cluster.leader().orElse(cluster.peers().getFirst());
        return new SimulatedLoad(
                cluster,
                clients,
                new Policy(leader, _ -> command, Duration.ZERO, Duration.ofMillis(10), Optional.empty()));
    }

    /** Starts one client that tries the next replica after a failure, or after 200 ms without an answer. */
    public static SimulatedLoad probing(SimulatedCluster<RegisterMachine> cluster, Duration thinkTime) {
        IntFunction<PeerId> inTurn =
                failures -> cluster.peers().get(failures % cluster.peers().size());
        LongFunction<Bytes> command = number -> RegisterMachine.put("probe", Long.toString(number));
        return new SimulatedLoad(
                cluster, 1, new Policy(inTurn, command, thinkTime, thinkTime, Optional.of(Duration.ofMillis(200))));
    }

    /** Returns a view of all answers so far, in their order. */
    public List<Answer> answers() {
        return Collections.unmodifiableList(answers);
    }

    /** Returns the longest time without an answer from this moment on, in nanoseconds. */
    public long longestGapSince(long fromNanos) {
        long longest = 0;
        long last = fromNanos;
        for (Answer answer : answers) {
            longest = Math.max(longest, answer.atNanos() - last);
            last = Math.max(last, answer.atNanos());
        }
        return Math.max(longest, simulation.now() - last);
    }

    private final class Client {
        /** Rises at the beginning and at the end of each attempt, so that an attempt ends only once. */
        private long turn;

        private int failures;

        void send(long begunNanos) {
            long attempt = ++turn;
            PeerId replica = policy.replica().apply(failures);
            var _ = cluster.propose(replica, policy.command().apply(attempt)).whenComplete((_, failure) -> {
                if (failure == null) {
                    answers.add(new Answer(begunNanos, simulation.now()));
                }
                end(attempt, begunNanos, failure == null);
            });
            policy.timeout().ifPresent(timeout -> simulation.after(timeout, () -> end(attempt, begunNanos, false)));
        }

        private void end(long attempt, long begunNanos, boolean isAnswered) {
            if (attempt != turn) {
                return;
            }
            turn++;
            if (isAnswered) {
                simulation.after(policy.afterAnswer(), () -> send(simulation.now()));
            } else {
                failures++;
                simulation.after(policy.afterFailure(), () -> send(begunNanos));
            }
        }
    }
}
