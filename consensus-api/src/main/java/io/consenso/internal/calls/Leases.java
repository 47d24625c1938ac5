// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import io.consenso.GroupCalls;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The feature of a state machine whose commands renew leases. Its replica waits only briefly for callbacks, because the
 * renewals of all processes wait with it.
 */
public final class Leases {
    public static final Leases FEATURE = new Leases();

    private static volatile @Nullable Consumer<GroupCalls> declaring;

    private Leases() {}

    /** Called once, by the class of the replicas. */
    public static void declareWith(Consumer<GroupCalls> action) {
        declaring = action;
    }

    /** Has the effect of the feature on this replica, also if a wrapper of its state machine hides the feature. */
    public static void declare(GroupCalls replica) {
        Objects.requireNonNull(declaring).accept(replica);
    }
}
