// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.bootstrap;

import io.consenso.ForeignText;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.loop.CurrentEngine;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.LogEnd;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import org.slf4j.Logger;

/** Tells learners and witnesses that they have missed their removal. A voter learns it from the engine. */
public final class RemovalNotices extends LoopTask {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.member.RemovalNotices");

    private final CurrentEngine<?> current;

    public RemovalNotices(TaskContext loop, CurrentEngine<?> current) {
        super(loop);
        this.current = current;
    }

    @Override
    protected State state() {
        return State.IDLE;
    }

    @Override
    protected boolean handles(Envelope.Kind kind) {
        return kind == Envelope.Kind.WAKE || kind == Envelope.Kind.REMOVED;
    }

    @Override
    protected void receive(PeerId from, Envelope envelope, long nowNanos) throws MalformedFrameException {
        if (envelope.kind() == Envelope.Kind.REMOVED) {
            onRemoved(
                    from,
                    Headers.parse(envelope.content(), LogEnd.parser()).header().getIndex());
        } else if (envelope.content().isEmpty()) {
            tellIfRemoved(from, loop.progress());
        }
    }

    private void tellIfRemoved(PeerId peer, Progress progress) {
        Membership members = progress.membership();
        if (!members.contains(peer) && members.index() <= progress.commitIndex()) {
            LogEnd end = LogEnd.newBuilder().setIndex(members.index()).build();
            loop.frames().send(peer, Envelope.Kind.REMOVED, Frame.of(Headers.encode(end)));
        }
    }

    private void onRemoved(PeerId from, long membershipIndex) {
        if (current.learnOfRemoval(membershipIndex)) {
            loop.activateAll();
            LOG.info(
                    "{}: was removed from the group, according to {}; this replica can be stopped",
                    loop.context().name(),
                    from);
        }
    }
}
