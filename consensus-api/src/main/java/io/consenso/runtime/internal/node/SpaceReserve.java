// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.internal.disk.BudgetedDisk;
import io.consenso.internal.disk.SpaceState;
import io.consenso.spi.StateDisk;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Has the {@link SpaceState} of a node, and counts how much of the reserve commands may still use. Thread-safe to read.
 *
 * <p>When less than the reserve is free, a node still makes up to 32 writes, of 4 MiB in total, so that commands in
 * progress complete. These writes, and elections, use the part of the journal that is allocated but unused. Until there
 * is space again, the last commands get their seal only with {@code replyAfterSeal}.
 */
public final class SpaceReserve {
    /** When space is low, this much of the reserve is used to complete the commands that are in progress. */
    static final long GRACE_BYTES = 4L << 20;

    private static final int GRACE_WRITES = 32;

    private static final long MIB = 1L << 20;

    private final Set<String> exempt = ConcurrentHashMap.newKeySet();
    private final AtomicLong moveBytes = new AtomicLong();
    private volatile SpaceState state = SpaceState.ENOUGH;
    private volatile long unappliedBytesMax = MIB;
    private long graceBytes = GRACE_BYTES;
    private long unmeasuredBytes = MIB;

    public SpaceState state() {
        return state;
    }

    /** Lets the future replicas of a group accept commands for as long as the storage can write. Any thread. */
    public void exempt(String group) {
        exempt.add(group);
    }

    boolean isExempt(String group) {
        return exempt.contains(group);
    }

    boolean hasRoomForMoves() {
        return moveBytes.get() < GRACE_BYTES;
    }

    /** Counts entries that a moving group stores although the disk is full. Any thread. */
    void admittedForMove(long bytes) {
        moveBytes.addAndGet(bytes);
    }

    /** Returns how many bytes of entries may wait for one state on disk. Other groups may catch up at the same time. */
    long unappliedBytesMax() {
        return unappliedBytesMax;
    }

    /** Counts a write of this size against the reserve. Log lane. */
    void written(long bytes) {
        graceBytes -= Math.max(GRACE_BYTES / GRACE_WRITES, bytes);
    }

    /** Reads the free space again after each mebibyte that the log has written. Log lane. */
    void measureAfter(long bytes, StateDisk disk) {
        unmeasuredBytes += bytes;
        if (unmeasuredBytes >= MIB) {
            unmeasuredBytes = 0;
            unappliedBytesMax = Math.max(MIB, disk.availableBytes() / 16);
        }
    }

    /** Records that a write has found no space at all. Log lane. */
    void exhausted() {
        graceBytes = 0;
    }

    /** Takes the state from the answer of the storage, and from its disk if that knows more. Log lane. */
    void onSpaceCheck(boolean hasSpace, StateDisk disk) {
        if (!hasSpace) {
            state = graceBytes > 0 ? SpaceState.LOW : SpaceState.FULL;
        } else {
            SpaceState known = disk instanceof BudgetedDisk budgeted ? budgeted.state() : SpaceState.ENOUGH;
            // An application can wrap the storage and override hasSpace. Its answer decides about refusals.
            state = known.refusesCommands() ? SpaceState.SCARCE : known;
            moveBytes.set(0);
            graceBytes = GRACE_BYTES;
        }
    }
}
