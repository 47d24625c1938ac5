// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.environment;

import io.consenso.StateMachine;
import io.consenso.testkit.trial.Workload;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * One build of an application.
 *
 * @param workload what its clients send, if it has requests of its own
 * @param newRequests what they also send once the group has its version
 */
public record Build(
        int version,
        Supplier<? extends StateMachine> machines,
        Optional<Workload> workload,
        Optional<Workload> newRequests) {

    /** Returns this build with a lower version, as it runs while other members cannot rise. */
    public Build heldAt(int lower) {
        return new Build(lower, machines, workload, newRequests);
    }

    /** Throws {@link IllegalArgumentException} if this build cannot follow the other one. */
    public void requireNotBelow(Build old) {
        if (version < old.version) {
            throw new IllegalArgumentException("the new build has version " + version + ", which is below version "
                    + old.version + " of the old one");
        }
    }
}
