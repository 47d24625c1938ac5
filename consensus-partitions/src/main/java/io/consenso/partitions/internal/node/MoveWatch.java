// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.Role;
import io.consenso.Status;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.partitions.proto.Duty;
import io.consenso.runtime.FetchProgress;
import io.consenso.runtime.Replica;

/** Notices when one replica sees no progress in a step of a move. Lane of the agent only. */
final class MoveWatch {
    /** A state machine shows no progress while it restores a snapshot, so it gets so many times as long. */
    private static final int RESTORE_FACTOR = 20;

    private final long graceNanos;
    private Duty step = Duty.getDefaultInstance();
    private long progressAtNanos;
    private long appliedIndex;

    /** The maximum, so that a fetch that begins again and again is no progress. */
    private long fetchedBytes;

    MoveWatch(Settings settings) {
        graceNanos = settings.graceNanos();
    }

    /** Returns whether the step takes too long. Only a copy that joins knows of progress within a step. */
    boolean isStalled(Duty duty, Replica replica, Status status) {
        String self = replica.node().self().value();
        long nowNanos = replica.node().host().nanoTime();
        boolean isHolder = duty.getHoldersList().contains(self);
        boolean joins = !isHolder && duty.getWantedList().contains(self);
        FetchProgress fetch = FetchProgress.of(replica);
        boolean hasApplied = status.appliedIndex() > appliedIndex;
        if (!duty.getWantedList().equals(step.getWantedList())
                || !duty.getHoldersList().equals(step.getHoldersList())
                || (joins && (hasApplied || fetch.bytes() > fetchedBytes))) {
            step = duty;
            progressAtNanos = nowNanos;
            appliedIndex = status.appliedIndex();
            fetchedBytes = hasApplied ? 0 : fetch.bytes();
        }
        // With other voters, the step has ended, and the directory does not know that yet.
        boolean leadsMove = status.role() == Role.LEADER
                && !duty.getHoldersList().equals(duty.getWantedList())
                && HeldReplica.ids(status.membership().voters()).equals(duty.getHoldersList());
        return (!isHolder || leadsMove)
                && nowNanos - progressAtNanos > graceNanos * (fetch.isRestoring() ? RESTORE_FACTOR : 1);
    }
}
