// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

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

/** Calls the application's factories, and notices their mistakes. One thread at a time creates; any reads. */
public final class CheckedFactory {
    private final Settings settings;
    private final Host host;
    private final EngineFactory<?> engine;
    private final Factory<ReplicatedState> machines;
    private final Optional<Factory<ReplicaListener>> listeners;
    private final List<WeakReference<ReplicatedState>> created = new ArrayList<>();
    private volatile Optional<Call> running = Optional.empty();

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

    EngineFactory<?> engine() {
        return engine;
    }

    Optional<ReplicaListener> listener(int partition) throws IOException {
        return listeners.isPresent() ? Optional.of(call(partition, listeners.get())) : Optional.empty();
    }

    /** Refuses an object that a replica has had, because the next one would apply its log on top of that state. */
    ReplicatedState machine(int partition) throws IOException {
        ReplicatedState machine = call(partition, machines);
        created.removeIf(earlier -> earlier.refersTo(null));
        if (machine == null || created.stream().anyMatch(earlier -> earlier.refersTo(machine))) {
            throw new IllegalStateException("the factory must return a new state machine in each call");
        }
        created.add(new WeakReference<>(machine));
        return machine;
    }

    private <T> T call(int partition, Factory<T> factory) throws IOException {
        running = Optional.of(new Call(partition, host.nanoTime()));
        try {
            return factory.create(partition);
        } catch (IOException | RuntimeException e) {
            throw e;
        } catch (Throwable t) {
            throw new IllegalStateException("the factory has thrown " + ForeignText.line(t.toString()), t);
        } finally {
            running = Optional.empty();
        }
    }

    /** Returns a line for operators if a call blocks. */
    Optional<String> problem() {
        return running.filter(call -> host.nanoTime() - call.beganNanos() > settings.graceNanos())
                .map(call -> "the factory blocks for " + settings.group(call.partition())
                        + ", so no copy starts or leaves here; take a thread dump");
    }
}
