// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.disk;

import io.consenso.spi.StateDisk;

/** The disk of a storage that knows more about its space than {@link io.consenso.spi.Storage#hasSpace} can tell. */
public interface BudgetedDisk extends StateDisk {
    /** Returns the state that the storage has measured last. It is never {@link SpaceState#FULL}. */
    SpaceState state();

    /** Reports that a replica has no room for the data that its leader sends. The disk may then free some. Never waits. */
    default void needRoom(String group) {}
}
