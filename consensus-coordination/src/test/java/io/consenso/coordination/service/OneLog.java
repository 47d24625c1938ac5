// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.coordination.service.internal.state.Limits;
import io.consenso.coordination.service.proto.CoordinationCommand;
import io.consenso.spi.Host;
import io.consenso.testkit.simulation.ForwardingHost;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * One process with any number of clients, and a log that applies each command a millisecond after it was proposed, in
 * virtual time.
 */
final class OneLog implements AutoCloseable {
    static final Duration LEASE = Duration.ofSeconds(3);

    final Simulation simulation = new Simulation(1);
    final CoordinationMachine machine;
    private final SimulatedNode node = simulation.node(PeerId.of("process"));

    /** Commands that fail at once and are not applied. */
    Predicate<CoordinationCommand> isRefused = _ -> false;

    ConsensusException refusal = new ConsensusException.Overloaded("refused by the test");

    /** Commands that are applied but never answered. */
    Predicate<CoordinationCommand> isUnanswered = _ -> false;

    /** The time between applying a command and its answer. */
    Duration answerDelay = Duration.ZERO;

    /** The time between proposing a command and applying it. */
    Duration roundTrip = Duration.ofMillis(1);

    long proposals;
    long pendingTimers;
    private long index;

    OneLog(Limits limits) {
        machine = new CoordinationMachine(limits);
        node.start();
    }

    OneLog() {
        this(Limits.DEFAULTS);
    }

    /** Opens a new client, as another process would, or the same process a second time. */
    Coordination open(String owner) {
        Coordination[] opened = new Coordination[1];
        node.run(() -> opened[0] = Coordination.on(
                new GroupAccess(
                        this::propose,
                        (query, _) -> CompletableFuture.completedFuture(machine.query(query)),
                        Duration.ofSeconds(10)),
                machine,
                CoordinationOptions.of(PeerId.of(owner)).withLease(LEASE),
                new CountingHost(node.host())));
        return opened[0];
    }

    private CompletableFuture<Bytes> propose(Bytes payload) {
        proposals++;
        CoordinationCommand command = parsed(payload);
        if (isRefused.test(command)) {
            return CompletableFuture.failedFuture(refusal);
        }
        boolean isLost = isUnanswered.test(command);
        CompletableFuture<Bytes> answer = new CompletableFuture<>();
        simulation.after(
                roundTrip,
                () -> node.run(() -> {
                    Bytes reply = machine.apply(new Command(++index, 0, 0, 0, payload));
                    if (isLost) {
                        answer.completeExceptionally(new ConsensusException.OutcomeUnknown("lost by the test"));
                    } else if (answerDelay.isZero()) {
                        answer.complete(reply);
                    } else {
                        simulation.after(answerDelay, () -> node.run(() -> answer.complete(reply)));
                    }
                }));
        return answer;
    }

    private static CoordinationCommand parsed(Bytes payload) {
        try {
            return CoordinationCommand.parseFrom(payload.asByteBuffer());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces the state with a snapshot of a replica that has also applied these commands. */
    void jumpOver(CoordinationCommand... commands) {
        try {
            CoordinationMachine ahead = new CoordinationMachine();
            ahead.restore(snapshot(machine));
            for (CoordinationCommand command : commands) {
                ahead.apply(new Command(++index, 0, 0, 0, Bytes.wrap(command.toByteArray())));
            }
            machine.restore(snapshot(ahead));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ByteArrayInputStream snapshot(CoordinationMachine of) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        of.snapshot().writeTo(out);
        return new ByteArrayInputStream(out.toByteArray());
    }

    /** Runs the code in the process. */
    void run(Runnable code) {
        node.run(code);
    }

    <T> T ask(Supplier<T> question) {
        Optional<T>[] answer = newArray();
        node.run(() -> answer[0] = Optional.of(question.get()));
        return answer[0].orElseThrow();
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // no generic arrays
    private static <T> Optional<T>[] newArray() {
        return new Optional[1];
    }

    /** Calls into the process and waits for the result, at most ten leases. */
    <T> T await(Supplier<CompletableFuture<T>> call) {
        CompletableFuture<T> answer = ask(call);
        simulation.runUntil(answer::isDone, LEASE.multipliedBy(10));
        if (!answer.isDone()) {
            throw new AssertionError("not done after ten leases");
        }
        return answer.join();
    }

    /** Blocks the calling task of the process for this time. */
    void block(Duration time) {
        node.host().await(new CompletableFuture<>(), time.toNanos());
    }

    void runLeases(double count) {
        simulation.run(Duration.ofMillis((long) (LEASE.toMillis() * count)));
    }

    @Override
    public void close() {
        simulation.close();
    }

    /** Counts the timers that have not fired yet. */
    private final class CountingHost extends ForwardingHost {
        CountingHost(Host host) {
            super(host);
        }

        @Override
        public Lane lightLane(String name) {
            return lane(name);
        }

        @Override
        public Lane lane(String name) {
            Lane lane = super.lane(name);
            return new Lane() {
                @Override
                public void execute(Runnable task) {
                    lane.execute(task);
                }

                @Override
                public void after(long delayNanos, Runnable task) {
                    pendingTimers++;
                    lane.after(delayNanos, () -> {
                        pendingTimers--;
                        task.run();
                    });
                }

                @Override
                public void close() {
                    lane.close();
                }
            };
        }
    }
}
