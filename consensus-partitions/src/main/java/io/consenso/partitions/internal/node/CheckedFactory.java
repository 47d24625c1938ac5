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
final class CheckedFactory {
    private final Settings settings;
    private final Host host;
    private final Application application;
    private final List<WeakReference<ReplicatedState>> created = new ArrayList<>();
    private volatile Optional<Call> running = Optional.empty();

    private record Call(int partition, long beganNanos) {}

    CheckedFactory(Settings settings, Host host, Application application) {
        this.settings = settings;
        this.host = host;
        this.application = application;
    }

    EngineFactory<?> engine() {
        return application.engine();
    }

    Optional<ReplicaListener> listener(int partition) throws IOException {
        Optional<Application.Factory<ReplicaListener>> factory = application.listeners();
        return factory.isPresent() ? Optional.of(call(partition, factory.get())) : Optional.empty();
    }

    /** Refuses an object that a replica has had, because the next one would apply its log on top of that state. */
    ReplicatedState machine(int partition) throws IOException {
        ReplicatedState machine = call(partition, application.machines());
        created.removeIf(earlier -> earlier.refersTo(null));
        if (machine == null || created.stream().anyMatch(earlier -> earlier.refersTo(machine))) {
            throw new IllegalStateException("the factory must return a new state machine in each call");
        }
        created.add(new WeakReference<>(machine));
        return machine;
    }

    private <T> T call(int partition, Application.Factory<T> factory) throws IOException {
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
        return running.filter(call -> host.nanoTime() - call.beganNanos() > settings.patienceNanos())
                .map(call -> "the factory blocks for " + settings.group(call.partition())
                        + ", so no copy starts or leaves here; take a thread dump");
    }
}
