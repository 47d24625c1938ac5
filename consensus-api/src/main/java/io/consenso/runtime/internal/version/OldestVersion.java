// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.version;

import io.consenso.ConsensusException;
import io.consenso.Version;
import io.consenso.runtime.internal.core.apply.StatePart;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.snapshot.Compaction;
import io.consenso.runtime.internal.snapshot.CompactionReason;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.Entry;
import java.util.function.Supplier;

/**
 * Refuses data from before the option {@code oldestVersion}, before the state machine sees it. {@link Version#FIRST} alone
 * does not show old data, because a new group has it too.
 *
 * <p>A build above version 1 that has started from a snapshot cannot tell whether it could replay the log before it, which
 * other builds may have written. So it drops the first entry, and a member with an empty disk then gets a snapshot.
 */
public final class OldestVersion extends LoopTask implements StatePart {
    private final StoredState stored;
    private final int oldest;
    private final Supplier<Version> inEffect;
    private final Compaction compaction;
    private volatile boolean isRestored;

    public OldestVersion(TaskContext loop, StoredState stored, Supplier<Version> inEffect, Compaction compaction) {
        super(loop);
        this.stored = stored;
        this.inEffect = inEffect;
        this.compaction = compaction;
        oldest = loop.setup().kind().hasState() ? loop.context().options().oldestVersion() : 1;
    }

    @Override
    public void restore(SnapshotHeader header, Version group, long index) {
        int version = header.hasMigration() ? header.getMigration().getVersion() - 1 : group.application();
        require(version, "the snapshot or backup at entry " + index);
        isRestored = true;
    }

    /** Returns whether the state comes from a snapshot. Any thread. */
    public boolean isRestored() {
        return isRestored;
    }

    @Override
    protected void onStart() {
        requireLogged(stored.version().union(loop.appliedState().version()), "the stored data");
    }

    @Override
    public boolean seesCommands() {
        return oldest > 1;
    }

    @Override
    public void beforeEntry(Entry entry, EntryCodec.Batch batch) {
        if (isRestored || inEffect.get().application() >= oldest) {
            return;
        }
        String what = "entry " + entry.index() + " of the log";
        batch.version().ifPresent(logged -> requireLogged(logged, what));
        if (batch.blocks().stream().anyMatch(block -> block.open().isEmpty())) {
            require(inEffect.get().application(), what);
        }
    }

    private void requireLogged(Version logged, String what) {
        if (!logged.equals(Version.FIRST)) {
            require(logged.application(), what);
        }
    }

    private void require(int version, String what) {
        if (version < oldest) {
            throw new IllegalArgumentException(what + " has version " + version + " of the application, but the"
                    + " oldestVersion of this build is " + oldest
                    + "; keep the data, and start a build that supports both"
                    + " versions. When the group has version " + oldest + ", run consenso snapshot "
                    + loop.context().self() + ", and then start this build again");
        }
    }

    /** Does nothing. Both supertypes declare this method. */
    @Override
    public void onStop(ConsensusException.Halted reason) {}

    @Override
    protected State state() {
        return mayKeepOldLog() ? State.WATCHING : State.IDLE;
    }

    private boolean mayKeepOldLog() {
        return isRestored
                && loop.setup().kind().hasState()
                && loop.context().options().version() > 1
                && loop.tail().floor().index() == 0;
    }

    @Override
    protected void beforeProposals(long nowNanos) {
        if (mayKeepOldLog()) {
            compaction.compactTo(1, CompactionReason.OLD_COMMANDS);
        }
    }
}
