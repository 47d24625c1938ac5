// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.PeerId;
import io.consenso.paxos.internal.wire.Message.ReadProbe;
import io.consenso.paxos.internal.wire.Message.ReadProbeReply;
import java.util.HashMap;
import java.util.Map;

/**
 * Tells lost messages from slow ones. A probe is a short message that follows others to a peer. The peer answers it when
 * its writes are durable. By then, the earlier messages have had their effect or are lost. If the transport lets a probe
 * overtake them, this costs only a needless copy.
 *
 * <p>A probe is a {@link ReadProbe} with a negative number, so every release answers it.
 */
final class LossProbes {
    private static final int WAITING_REPLIES_MAX = 64;

    private final PaxosState state;
    private final Map<PeerId, Long> answered = new HashMap<>();
    private long newest;
    private long awaitedBatch;
    private long waitingReplies;

    LossProbes(PaxosState state) {
        this.state = state;
    }

    /** Sends a probe behind the messages that do not wait for the disk. Returns its positive number. */
    long send(PeerId to) {
        newest++;
        state.send(to, new ReadProbe(-newest));
        return newest;
    }

    /** Sends a probe behind all messages so far. Returns its positive number. */
    long sendAfterPersist(PeerId to) {
        newest++;
        state.sendAfterPersist(to, new ReadProbe(-newest));
        return newest;
    }

    /** Returns whether to answer a probe of a peer. Replies must not pile up while the disk hangs. */
    boolean admits(ReadProbe probe) {
        if (probe.probe() >= 0) {
            return true;
        }
        if (state.durableBatch() >= awaitedBatch) {
            awaitedBatch = state.lastBatch();
            waitingReplies = 0;
        }
        return ++waitingReplies <= WAITING_REPLIES_MAX;
    }

    void onReply(PeerId from, ReadProbeReply reply) {
        // A higher number is from before a restart.
        if (-reply.probe() <= newest) {
            answered.merge(from, -reply.probe(), Math::max);
        }
    }

    /** Returns whether the peer has answered this probe or a later one. */
    boolean isAnswered(PeerId peer, long probe) {
        return answered.getOrDefault(peer, 0L) >= probe;
    }

    void forget(PeerId peer) {
        answered.remove(peer);
    }
}
