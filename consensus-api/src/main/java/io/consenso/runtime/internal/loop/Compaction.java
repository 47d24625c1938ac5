// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.Version;
import io.consenso.engine.Engine;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Format;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.internal.wire.Sender;
import io.consenso.runtime.proto.LogNeed;
import io.consenso.spi.Frame;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Compacts the log after a snapshot. A long log stays only for a member that lacks it, and only the leader knows of such a
 * member. Any other replica may lead when the member returns. So it keeps the long log until the leader has answered, or
 * else until its next snapshot. Loop lane only.
 */
final class Compaction {
    private final Sender sender;
    private @Nullable Question open;

    private record Question(SnapshotMeta snapshot, LongUnaryOperator compactTo) {}

    Compaction(Sender sender) {
        this.sender = sender;
    }

    /** @param compactTo returns the last entry that may go, if no member lacks an entry up to the given index */
    void snapshotTaken(
            Engine<?> engine, Progress progress, Version group, SnapshotMeta snapshot, LongUnaryOperator compactTo) {
        open = null;
        if (progress.role() == Role.LEADER || !Format.LOG_NEEDS.isPartOf(group)) {
            engine.snapshotTaken(snapshot, compactTo.applyAsLong(engine.replicatedIndex()));
            return;
        }
        long unneeded = compactTo.applyAsLong(0);
        engine.snapshotTaken(snapshot, unneeded);
        if (unneeded < compactTo.applyAsLong(Long.MAX_VALUE)) {
            open = new Question(snapshot, compactTo);
            progress.leader()
                    .ifPresent(leader -> send(leader, LogNeed.newBuilder().setSnapshotIndex(snapshot.index())));
        }
    }

    /** Handles a question or an answer. */
    void receive(Engine<?> engine, Progress progress, PeerId from, LogNeed need) {
        Question asked = open;
        if (!need.hasReplicatedIndex()) {
            if (progress.role() == Role.LEADER) {
                send(from, need.toBuilder().setReplicatedIndex(engine.replicatedIndex()));
            }
        } else if (asked != null && asked.snapshot().index() == need.getSnapshotIndex()) {
            open = null;
            engine.snapshotTaken(asked.snapshot(), asked.compactTo().applyAsLong(need.getReplicatedIndex()));
        }
    }

    /** Ignores the answer, because the snapshot or the engine is replaced. */
    void forget() {
        open = null;
    }

    private void send(PeerId to, LogNeed.Builder need) {
        sender.send(to, Envelope.Kind.LOG_NEED, Frame.of(Headers.encode(need.build())));
    }
}
