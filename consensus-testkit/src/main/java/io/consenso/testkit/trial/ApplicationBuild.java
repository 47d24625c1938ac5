// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial;

import io.consenso.StateMachine;
import io.consenso.TypedStateMachine;
import io.consenso.testkit.trial.internal.environment.Build;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * One build of an application: its state machine, and the version that it declares with {@code ReplicaOptions.version}.
 * Immutable. See {@link Trial#ofUpgrade}, {@link StateMachineDriver} and {@link ReleaseSamples}.
 *
 * <p>Reports show commands, replies and events with the codecs of the build, if it has a {@link TypedStateMachine}.
 *
 * @param <S> the state machine
 */
public final class ApplicationBuild<S extends StateMachine> {
    private final int version;
    private final Supplier<S> machines;
    private final Optional<Workload> workload;
    private final Optional<Workload> newRequests;

    private ApplicationBuild(
            int version, Supplier<S> machines, Optional<Workload> workload, Optional<Workload> newRequests) {
        this.version = version;
        this.machines = machines;
        this.workload = workload;
        this.newRequests = newRequests;
    }

    /**
     * Returns a build. The supplier returns a new state machine at each call.
     *
     * @throws IllegalArgumentException if the version is below 1
     */
    public static <S extends StateMachine> ApplicationBuild<S> of(int version, Supplier<S> machines) {
        if (version < 1) {
            throw new IllegalArgumentException("the first version is 1, not " + version);
        }
        return new ApplicationBuild<>(version, Objects.requireNonNull(machines), Optional.empty(), Optional.empty());
    }

    /**
     * Returns a copy with the requests that this build sends in a trial, as soon as one node runs it. Set them if its
     * codecs differ. Default: the requests of the old build, or else {@link Trial#workload}.
     */
    public ApplicationBuild<S> withWorkload(Workload requests) {
        return new ApplicationBuild<>(version, machines, Optional.of(requests), newRequests);
    }

    /** Returns a copy with further requests, which this build sends in a trial only after the group has its version. */
    public ApplicationBuild<S> withNewRequests(Workload requests) {
        return new ApplicationBuild<>(version, machines, workload, Optional.of(requests));
    }

    S create() {
        return machines.get();
    }

    Build parts() {
        return new Build(version, machines, workload, newRequests);
    }
}
