// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.disk;

/** How full the volume of a node is. The metric {@code disk.space.state} reports the {@link #level}. */
public enum SpaceState {
    /** Nothing needs to be done. */
    ENOUGH(0),

    /** Commands may soon be refused, so the states free the space of deleted rows. */
    SCARCE(1),

    /** An operator has released a part of the reserve, so that the application can delete data. Migrations pause. */
    RELEASED(2),

    /** New commands are refused. Those in progress complete. */
    LOW(3),

    /** The commands in progress have used their share of the reserve too, so the log takes no more commands. */
    FULL(4);

    private final int level;

    SpaceState(int level) {
        this.level = level;
    }

    public int level() {
        return level;
    }

    public boolean refusesCommands() {
        return level >= LOW.level;
    }

    /** Returns whether the node uses its reserve, or is about to. */
    public boolean isNearlyFull() {
        return level >= RELEASED.level;
    }
}
