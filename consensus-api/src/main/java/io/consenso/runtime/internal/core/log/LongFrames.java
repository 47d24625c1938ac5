// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.log;

import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.runtime.internal.node.Backoff;
import io.consenso.runtime.internal.node.HealthProblems;
import io.consenso.runtime.internal.node.MemberChannel;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.proto.MemberCall;
import java.time.Duration;
import org.slf4j.Logger;

/**
 * Notices frames that the transport drops for their length. The start checks only the options of this replica, so a
 * stored entry or the limit of a peer can still cause one. The engine would repeat it for ever. A snapshot replaces a
 * committed entry, and travels in short chunks. Thread-safe.
 */
final class LongFrames {
    /** No replica starts with a lower limit. */
    static final int ALWAYS_FITTING_BYTES = 1 << 16;

    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.log.LongFrames");
    private static final long QUIET_NANOS = Duration.ofMinutes(1).toNanos();

    private final ReplicaContext context;
    private volatile Runnable compaction = () -> {};

    // Guarded by this.
    private final Backoff compactions = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(10));
    private long quietAtNanos = Long.MIN_VALUE;

    LongFrames(ReplicaContext context) {
        this.context = context;
    }

    void compactWith(Runnable request) {
        compaction = request;
    }

    void check(PeerId to, long frameBytes, boolean isOfEngine) {
        int own = context.transport().frameBytesMax();
        int limit = Math.min(own, context.transport().frameBytesMaxTo(to));
        if (frameBytes <= limit) {
            return;
        }
        String text = context.self() + " cannot send a message of " + frameBytes + " bytes to " + to
                + ", because the frameBytesMax of " + (limit == own ? context.self() : to) + " is " + limit
                + ". If this lasts, restart all members with a frameBytesMax above that length";
        if (context.problems().report(HealthProblems.Kind.FRAME_TOO_LONG, to, text)) {
            LOG.warn("{}: {}", context.name(), text);
        }
        if (isOfEngine) {
            new MemberChannel(context).send(to, MemberCall.newBuilder().setUndeliverable(text));
            if (isCompactionDue(context.host().nanoTime())) {
                compaction.run();
            }
        }
    }

    /** The pauses grow, because a snapshot does not help if the entry cannot commit, or if many entries are too long. */
    private synchronized boolean isCompactionDue(long nowNanos) {
        if (nowNanos >= quietAtNanos) {
            compactions.reset();
        }
        quietAtNanos = nowNanos + QUIET_NANOS;
        return compactions.tryNow(nowNanos);
    }
}
