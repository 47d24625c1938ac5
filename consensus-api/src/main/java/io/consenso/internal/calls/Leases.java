// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

/**
 * The feature of a state machine whose commands renew leases. Its replica waits only briefly for callbacks, because the
 * renewals of all processes wait with it.
 */
public final class Leases {
    public static final Leases FEATURE = new Leases();

    private static volatile Runnable declaring = () -> {};

    private Leases() {}

    /** Called once, before the first replica starts. */
    public static void declareWith(Runnable action) {
        declaring = action;
    }

    /**
     * Has the effect of the feature on the replica that calls the state machine on this thread, if there is one. Call it in
     * {@code apply} and {@code restore}: a wrapper can hide the feature, but no lease reaches the state in another way.
     */
    public static void declare() {
        declaring.run();
    }
}
