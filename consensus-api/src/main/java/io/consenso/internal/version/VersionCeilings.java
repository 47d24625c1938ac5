// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.version;

import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reaches the ceilings of a node, which are not part of its public API. */
public final class VersionCeilings {
    private static volatile @Nullable Function<AutoCloseable, List<VersionCeiling>> finder;

    private VersionCeilings() {}

    /** Called once, by the class of the nodes. */
    public static void findWith(Function<AutoCloseable, List<VersionCeiling>> function) {
        finder = function;
    }

    /** Limits the version of the covered replicas that start on this node from now on, until the result is run. */
    public static Runnable add(AutoCloseable node, VersionCeiling ceiling) {
        List<VersionCeiling> ceilings = Objects.requireNonNull(finder).apply(node);
        ceilings.add(ceiling);
        return () -> ceilings.remove(ceiling);
    }
}
