// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.quiescence;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.log.FrameSender;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.LogEnd;
import io.consenso.spi.Frame;
import io.consenso.spi.Host;
import java.util.Optional;

/**
 * Tells the other members when this replica halts, closes, or steps down without a successor. Its connections stay open,
 * so they would otherwise wait for an election timeout, which can be a minute on a slow clock.
 *
 * <p>A notice is a WAKE with content, which every build accepts. The receiver treats it like the end of a connection: as
 * a hint, which shortens no lease. It names the last epoch that the sender has led. No replica leads an epoch twice, so a
 * late or repeated notice cannot depose a later leader. Loop lane only.
 */
final class StopNotices {
    private static final int REPEATS = 3;

    private final PeerId self;
    private final FrameSender frames;
    private final long repeatAfterNanos;

    /** The last epoch that this replica has led since its start, or 0. */
    private long ledEpoch;

    /** The highest epoch whose leader has sent a notice, or 0. */
    private long endedEpoch;

    StopNotices(PeerId self, FrameSender frames, long electionTimeoutNanos) {
        this.self = self;
        this.frames = frames;
        repeatAfterNanos = electionTimeoutNanos / 4;
    }

    static boolean isNotice(Envelope envelope) {
        return envelope.kind() == Envelope.Kind.WAKE && envelope.content().length() > 0;
    }

    /** Sends a notice if this leader has stepped down and knows no later epoch. */
    void onLeader(Progress before, Progress after) {
        if (after.role() == Role.LEADER) {
            ledEpoch = after.epoch();
        } else if (before.role() == Role.LEADER && before.epoch() == after.epoch()) {
            send(after);
        }
    }

    /** Sends a notice because this replica has stopped. Repeats it in case it is lost, unless the lane ends. */
    void stopped(Progress last, Host.Lane lane) {
        send(last);
        for (int i = 1; i <= REPEATS && last.role() == Role.LEADER; i++) {
            lane.after(i * repeatAfterNanos, () -> send(last));
        }
    }

    private void send(Progress progress) {
        Frame notice =
                Frame.of(Headers.encode(LogEnd.newBuilder().setEpoch(ledEpoch).build()));
        for (PeerId peer : progress.membership().members().keySet()) {
            if (!peer.equals(self)) {
                frames.send(peer, Envelope.Kind.WAKE, notice);
            }
        }
    }

    /** Records a notice. Returns false if it is outdated, because its sender leads again. */
    boolean receive(PeerId from, LogEnd notice, Progress progress) {
        endedEpoch = Math.max(endedEpoch, notice.getEpoch());
        return notice.getEpoch() >= progress.epoch() || !progress.leader().equals(Optional.of(from));
    }

    /** Returns whether a leader is known that has sent no notice. Its earlier frames can arrive after the notice. */
    boolean hasLeader(Progress progress) {
        return progress.leader().isPresent() && progress.epoch() > endedEpoch;
    }
}
