// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.repair;

import io.consenso.GroupIdentity;
import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Engine;
import io.consenso.engine.MembershipCodec;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.apply.AppliedState;
import io.consenso.runtime.internal.core.log.FrameSender;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.loop.IdleEngine;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.snapshot.SnapshotDemand;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.proto.LogEnd;
import io.consenso.runtime.proto.SnapshotChunk;
import io.consenso.runtime.proto.SnapshotNeed;
import io.consenso.runtime.proto.SnapshotSupply;
import io.consenso.spi.Frame;
import java.util.Optional;

/** Answers the {@link SnapshotSearch} of a damaged peer. This needs no leader. Loop lane only. */
public final class SnapshotSupplier {
    private static final int EMPTY_ENTRIES_MAX = 256;

    private final ReplicaContext context;
    private final GroupSetup<?> setup;
    private final FrameSender frames;
    private final ReplicaLog log;
    private final AppliedState apply;
    private final SnapshotDemand demand;

    /** The highest index that a peer needs in a snapshot, since the last call of {@link #takeMissingEntries}. */
    private long neededIndex;

    public SnapshotSupplier(
            ReplicaContext context,
            GroupSetup<?> setup,
            FrameSender frames,
            ReplicaLog log,
            AppliedState apply,
            SnapshotDemand demand) {
        this.context = context;
        this.setup = setup;
        this.frames = frames;
        this.log = log;
        this.apply = apply;
        this.demand = demand;
    }

    /**
     * Offers the newest snapshot. If it is too old, takes one for the next request. If the state is too old as well, and
     * no leader will change that, reports on the damaged entry. A witness has nothing to offer.
     *
     * @param isMember whether this storage is a member, as far as it knows
     */
    public void onNeed(PeerId from, SnapshotNeed need, Engine<?> engine, Progress progress, boolean isMember) {
        long commitIndex = progress.commitIndex();
        GroupIdentity own = context.identity().get().orElseThrow();
        if (!setup.kind().hasState() || own.differsFrom(IdentityCodec.decode(need.getIdentity()))) {
            return;
        }
        SnapshotSupply.Builder supply = SnapshotSupply.newBuilder().setIdentity(IdentityCodec.encode(own));
        long index = Math.max(1, need.getIndexMin());
        Optional<SnapshotMeta> covering = demand.covering(index);
        if (covering.isPresent()) {
            SnapshotMeta meta = covering.get();
            supply.setIndex(meta.index())
                    .setEpoch(meta.epoch())
                    .setMembership(MembershipCodec.toByteString(meta.membership()));
        } else if (apply.appliedIndex() >= index) {
            demand.take();
        } else {
            neededIndex = Math.max(neededIndex, index);
            for (LogEnd end : need.getCommittedList()) {
                if (end.getIndex() > commitIndex && end.getEpoch() > 0) {
                    engine.committedElsewhere(new LogPosition(end.getIndex(), end.getEpoch()));
                }
            }
            if (need.hasQuestion() && progress.leader().isEmpty() && log.isWritten()) {
                Optional<Membership> members =
                        Optional.of(progress.membership()).filter(_ -> isMember && !(engine instanceof IdleEngine));
                EntryReports.write(need.getQuestion(), log.tail(), members).ifPresent(supply::setReport);
            }
        }
        SnapshotChunk answer = SnapshotChunk.newBuilder()
                .setCommitIndex(commitIndex)
                .setSupply(supply)
                .build();
        frames.send(from, Envelope.Kind.SNAPSHOT_CHUNK, Frame.of(Headers.encode(answer)));
    }

    /**
     * Returns how many entries without effect a leader must append, because its log ends before the entry that a peer
     * needs. That entry of the peer was never committed, and an idle group would never reach its index.
     */
    public long takeMissingEntries(long lastIndex) {
        long missing = Math.min(neededIndex - lastIndex, EMPTY_ENTRIES_MAX);
        neededIndex = 0;
        return missing;
    }
}
