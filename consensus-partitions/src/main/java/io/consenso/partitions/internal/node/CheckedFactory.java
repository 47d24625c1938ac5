// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.ForeignText;
import io.consenso.ReplicatedState;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.spi.Host;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Calls the application's factory of state machines, and notices its mistakes. One thread at a time creates; any reads. */
final class CheckedFactory implements Application.Machines {
    private final Settings settings;
    private final Host host;
    private final Application.Machines factory;
    private final List<WeakReference<ReplicatedState>> created = new ArrayList<>();
    private volatile Optional<Call> running = Optional.empty();

    private record Call(int partition, long beganNanos) {}

    CheckedFactory(Settings settings, Host host, Application.Machines factory) {
        this.settings = settings;
        this.host = host;
        this.factory = factory;
    }

    /** Refuses an object that a replica has had, because the next one would apply its log on top of that state. */
    @Override
    public ReplicatedState create(int partition) throws IOException {
        ReplicatedState machine = call(partition);
        created.removeIf(earlier -> earlier.refersTo(null));
        if (machine == null || created.stream().anyMatch(earlier -> earlier.refersTo(machine))) {
            throw new IllegalStateException("the factory must return a new state machine in each call");
        }
        created.add(new WeakReference<>(machine));
        return machine;
    }

    private ReplicatedState call(int partition) throws IOException {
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
