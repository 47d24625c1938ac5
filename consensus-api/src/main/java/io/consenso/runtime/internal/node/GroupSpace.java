// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.internal.disk.BudgetedDisk;
import io.consenso.internal.disk.SpaceState;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.spi.Entry;
import io.consenso.spi.StateDisk;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Tells one replica whether it has disk space. Usually the {@link SpaceReserve} of its node decides that. But the work that
 * moves data away from full disks must go on, so the reserve is open in three cases:
 *
 * <ul>
 *   <li>A group that is {@linkplain SpaceReserve#exempt exempt} always has space.
 *   <li>A group that refuses commands and should get other voters stores the commands that its leader already has, because
 *       the change of the members comes after them in the log. All such groups of a node share 4 MiB.
 *   <li>Any group stores the entries that let its keys and events expire, while its state has room for the deletions.
 * </ul>
 *
 * <p>Thread-safe, unless a method says otherwise.
 */
public final class GroupSpace {
    private final SpaceReserve reserve;
    private final boolean isExempt;
    private volatile boolean wantsOtherVoters;
    private volatile boolean isRefusing;
    private volatile boolean hasStateOnDisk;
    private volatile BooleanSupplier hasRoomForDeletions = () -> true;

    // The admitted entries that may not be applied yet: the older ones end at olderIndex, the newer ones at newerIndex.
    // Loop lane.
    private long olderIndex;
    private long olderBytes;
    private long newerIndex;
    private long newerBytes;

    GroupSpace(SpaceReserve reserve, String group) {
        this.reserve = reserve;
        isExempt = reserve.isExempt(group);
    }

    /** Returns the state of the node's disk, as far as it applies to this replica. */
    public SpaceState state() {
        SpaceState ofNode = isExempt ? SpaceState.ENOUGH : reserve.state();
        boolean mayMove = wantsOtherVoters && isRefusing && reserve.hasRoomForMoves();
        return ofNode == SpaceState.FULL && mayMove ? SpaceState.LOW : ofNode;
    }

    /** Returns the {@link #state}, or that of the disk if it is worse. An idle log learns of that only at its next write. */
    public SpaceState stateWith(StateDisk disk) {
        SpaceState known = state();
        return !isExempt
                        && disk instanceof BudgetedDisk budgeted
                        && budgeted.state().level() > known.level()
                ? budgeted.state()
                : known;
    }

    /** Returns whether this replica stores an entry for which {@link EntryCodec#isExpiry} holds. */
    public boolean allowsExpiry() {
        return hasRoomForDeletions.getAsBoolean();
    }

    /** Sets what {@link #allowsExpiry} asks. It must be quick, and work on any thread. */
    public void allowExpiryWhile(BooleanSupplier hasRoom) {
        hasRoomForDeletions = hasRoom;
    }

    /** Returns whether this replica may fetch a snapshot. */
    public boolean allowsFetch() {
        return reserve.state() != SpaceState.FULL || isExempt;
    }

    /**
     * Returns whether the entries of a peer may be stored, and counts them if so. A full disk still takes the entries that
     * elect a leader and change the members. Loop lane.
     */
    public boolean tryAdmit(List<Entry> entries) {
        if (reserve.state() != SpaceState.FULL || entries.stream().noneMatch(this::needsSpace)) {
            return true;
        } else if (state() == SpaceState.FULL) {
            return false;
        }
        reserve.admittedForMove(Entry.sizeOf(entries));
        return true;
    }

    /**
     * Returns whether the entries of a peer may wait for the state machine, and counts them if so. A member that catches
     * up writes its log faster than its state, and a stored entry must be applied even if the disk is full by then. So
     * only as many entries may wait as the disk has room for. Loop lane.
     *
     * @param isApplying false if the state machine is idle, or waits for something that may need these entries
     */
    public boolean tryQueue(List<Entry> entries, long appliedIndex, boolean isApplying) {
        if (!hasStateOnDisk || entries.isEmpty()) {
            return true;
        }
        if (appliedIndex >= olderIndex) {
            olderIndex = newerIndex;
            olderBytes = appliedIndex >= newerIndex ? 0 : newerBytes;
            newerBytes = 0;
        }
        if (isApplying && olderBytes + newerBytes >= reserve.unappliedBytesMax()) {
            return false;
        }
        newerIndex = entries.getLast().index();
        newerBytes += Entry.sizeOf(entries);
        return true;
    }

    public void setHasStateOnDisk(boolean isOnDisk) {
        hasStateOnDisk = isOnDisk;
    }

    private boolean needsSpace(Entry entry) {
        boolean mayHaveCommands = entry.kind() == Entry.Kind.COMMANDS || entry.kind() == Entry.Kind.OMITTED;
        return mayHaveCommands && !(EntryCodec.isExpiry(entry) && allowsExpiry());
    }

    public void setWantsOtherVoters(boolean wants) {
        wantsOtherVoters = wants;
    }

    /** Sets whether the leader refuses commands for lack of space. Loop lane. */
    public void setRefusing(boolean refuses) {
        isRefusing = refuses;
    }
}
