// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.load;

import io.consenso.ForeignText;
import io.consenso.ReplicatedState;
import io.consenso.engine.EngineFactory;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.runtime.ReplicaListener;
import io.consenso.spi.Host;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/** Calls the application's factories on one thread at a time, and notices their mistakes. Thread-safe. */
public final class CheckedFactory {
    private final Settings settings;
    private final Host host;
    private final EngineFactory<?> engine;
    private final Factory<ReplicatedState> machines;
    private final Optional<Factory<ReplicaListener>> listeners;
    private final List<WeakReference<ReplicatedState>> created = new ArrayList<>();
    private volatile Optional<Call> running = Optional.empty();
    private volatile boolean isClosed;

    /** Completes when the latest call has ended. Unlike a lock, it lets a simulated host run other tasks meanwhile. */
    private final AtomicReference<CompletableFuture<Boolean>> lastTurn =
            new AtomicReference<>(CompletableFuture.completedFuture(true));

    /** The factory has returned no new state machine. */
    static final class ReusedMachineException extends IllegalStateException {
        private static final long serialVersionUID = 1;

        ReusedMachineException() {
            super("the factory must return a new state machine in each call");
        }
    }

    private record Call(int partition, long beganNanos) {}

    /** Creates a part of a replica. */
    public interface Factory<T> {
        T create(int partition) throws IOException;
    }

    public CheckedFactory(
            Settings settings,
            Host host,
            EngineFactory<?> engine,
            Factory<ReplicatedState> machines,
            Optional<Factory<ReplicaListener>> listeners) {
        this.settings = settings;
        this.host = host;
        this.engine = engine;
        this.machines = machines;
        this.listeners = listeners;
    }

    public EngineFactory<?> engine() {
        return engine;
    }

    public Optional<ReplicaListener> listener(int partition) throws IOException {
        return listeners.isPresent() ? Optional.of(call(partition, listeners.get())) : Optional.empty();
    }

    /** Refuses an object that a replica has had, because the next one would apply its log on top of that state. */
    public ReplicatedState machine(int partition) throws IOException {
        return call(partition, _ -> requireNew(machines.create(partition)));
    }

    private ReplicatedState requireNew(ReplicatedState machine) {
        created.removeIf(earlier -> earlier.refersTo(null));
        if (machine == null || created.stream().anyMatch(earlier -> earlier.refersTo(machine))) {
            throw new ReusedMachineException();
        }
        created.add(new WeakReference<>(machine));
        return machine;
    }

    private <T> T call(int partition, Factory<T> factory) throws IOException {
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        CompletableFuture<Boolean> previous = lastTurn.getAndSet(turn);
        while (!previous.isDone()) {
            host.awaitUninterruptibly(previous, settings.graceNanos());
        }
        try {
            running = Optional.of(new Call(partition, host.nanoTime()));
            requireOpen();
            T part = factory.create(partition);
            requireOpen();
            return part;
        } catch (IOException | RuntimeException e) {
            throw e;
        } catch (Throwable t) {
            throw new IllegalStateException("the factory has thrown " + ForeignText.line(t.toString()), t);
        } finally {
            running = Optional.empty();
            turn.complete(true);
        }
    }

    private void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException("the partitions are closed");
        }
    }

    /** Fails the calls that still wait or run, so that their replicas never start. */
    public void close() {
        isClosed = true;
    }

    /** Returns a line for operators if a call blocks. */
    public Optional<String> problem() {
        return running.filter(call -> host.nanoTime() - call.beganNanos() > settings.graceNanos())
                .map(call -> "the factory blocks for " + settings.group(call.partition())
                        + ", so no other copy starts here; take a thread dump");
    }
}
