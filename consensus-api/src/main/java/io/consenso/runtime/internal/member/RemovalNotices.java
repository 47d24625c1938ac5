// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.member;

import io.consenso.ForeignText;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.log.FrameSender;
import io.consenso.runtime.internal.core.log.PeerStorages;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.LogEnd;
import io.consenso.spi.Frame;
import org.slf4j.Logger;

/** Tells learners and witnesses that they were removed, and records such a notice. Loop lane only. */
public final class RemovalNotices {
    private static final Logger LOG = ForeignText.logger(RemovalNotices.class);

    private final ReplicaContext context;
    private final PeerStorages peers;
    private final FrameSender frames;

    /** The index of committed members that do not contain this replica, according to a peer. */
    private volatile long removedAt;

    RemovalNotices(ReplicaContext context, PeerStorages peers, FrameSender frames) {
        this.context = context;
        this.peers = peers;
        this.frames = frames;
    }

    /** Tells a learner or a witness that it has missed its removal. A voter learns it from the engine. */
    public void tellIfRemoved(PeerId peer, Progress progress) {
        Membership members = progress.membership();
        if (!members.contains(peer) && members.index() <= progress.commitIndex()) {
            LogEnd end = LogEnd.newBuilder().setIndex(members.index()).build();
            frames.send(peer, Envelope.Kind.REMOVED, Frame.of(Headers.encode(end)));
        }
    }

    public void onRemoved(PeerId from, long membershipIndex) {
        if (membershipIndex > Math.max(removedAt, peers.membershipIndex())) {
            removedAt = membershipIndex;
            LOG.info(
                    "{}: was removed from the group, according to {}; this replica can be stopped",
                    context.name(),
                    from);
        }
    }

    /** Returns whether newer members than these are known not to contain this replica. Any thread. */
    public boolean isRemovedAfter(Membership members) {
        return removedAt > members.index();
    }
}
