// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.spi.Entry;
import java.util.List;

/**
 * Tells one replica whether it has disk space. Usually the {@link SpaceReserve} of its node decides that. But the work that
 * moves data away from full disks must go on, so two kinds of groups may use the reserve:
 *
 * <ul>
 *   <li>A group that is {@linkplain SpaceReserve#exempt exempt} always has space.
 *   <li>A group that refuses commands and should get other voters stores the commands that its leader already has, because
 *       the change of the members comes after them in the log. All such groups of a node share 4 MiB.
 * </ul>
 *
 * <p>Thread-safe, unless a method says otherwise.
 */
public final class GroupSpace {
    private final SpaceReserve reserve;
    private final boolean isExempt;
    private volatile boolean wantsOtherVoters;
    private volatile boolean isRefusing;

    GroupSpace(SpaceReserve reserve, String group) {
        this.reserve = reserve;
        isExempt = reserve.isExempt(group);
    }

    /** Returns whether this replica refuses new commands. */
    public boolean isLow() {
        return reserve.isLow() && !isExempt;
    }

    /** Returns whether this replica stores no more commands. */
    public boolean isFull() {
        return reserve.isFull() && !isExempt && !(wantsOtherVoters && isRefusing && reserve.hasRoomForMoves());
    }

    /** Returns whether this replica may fetch a snapshot. */
    public boolean allowsFetch() {
        return !reserve.isFull() || isExempt;
    }

    /**
     * Returns whether the entries of a peer may be stored, and counts them if so. A full disk still takes the entries that
     * elect a leader and change the members. Loop lane.
     */
    public boolean tryAdmit(List<Entry> entries) {
        if (!reserve.isFull() || entries.stream().noneMatch(GroupSpace::hasCommands)) {
            return true;
        } else if (isFull()) {
            return false;
        }
        reserve.admittedForMove(Entry.sizeOf(entries));
        return true;
    }

    private static boolean hasCommands(Entry entry) {
        return entry.kind() == Entry.Kind.COMMANDS || entry.kind() == Entry.Kind.OMITTED;
    }

    public void setWantsOtherVoters(boolean wants) {
        wantsOtherVoters = wants;
    }

    /** Sets whether the leader refuses commands for lack of space. Loop lane. */
    public void setRefusing(boolean refuses) {
        isRefusing = refuses;
    }
}
