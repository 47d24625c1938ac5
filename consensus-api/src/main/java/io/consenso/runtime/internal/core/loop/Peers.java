// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.internal.core.log.PeerStorages;
import io.consenso.runtime.internal.core.log.WriteCounts;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.PeerFlag;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what this replica knows about each peer: its reports, its last envelope, and when it was heard. A change of a
 * report activates all tasks. Loop lane only, except {@link #of}.
 *
 * <p>Most envelopes of a peer differ from the previous one only in the write counts. They would pass the same checks and
 * tell the tasks nothing new, so they skip both. A task that forgets what an envelope has said, or waits for the next
 * frame, calls {@link #recheck}.
 */
public final class Peers {
    private static final PeerView UNKNOWN = new PeerView();

    private final PeerStorages storages;
    private final Map<PeerId, PeerView> views = new ConcurrentHashMap<>();
    private Peer[] known = {};
    private long round;
    private int revision;

    static final class Peer {
        private final PeerId id;
        private final long storageId;
        private final WriteCounts.Seen count;

        /** Null if the next envelope must be checked. */
        private Envelope.@Nullable Constants envelope;

        private long heardAt;

        private Peer(PeerId id, long storageId, WriteCounts.Seen count) {
            this.id = id;
            this.storageId = storageId;
            this.count = count;
        }

        /** Records a frame of the engine. */
        void heard(Bytes frame, long engineNanos) {
            count.heard(storageId, Envelope.ownCount(frame));
            heardAt = engineNanos;
        }
    }

    Peers(PeerStorages storages) {
        this.storages = storages;
    }

    /** Returns what the peer has reported. Do not keep the result, because a new connection gets a new one. */
    public PeerView of(PeerId id) {
        return views.getOrDefault(id, UNKNOWN);
    }

    public boolean anyReports(PeerFlag flag) {
        for (PeerView view : views.values()) {
            if (view.reports(flag)) {
                return true;
            }
        }
        return false;
    }

    /** Returns a number that tells the reports from now on from the earlier ones. The first round is 0. */
    public long beginRound() {
        recheckAll();
        return ++round;
    }

    boolean isKnown(PeerId id) {
        return views.containsKey(id);
    }

    /** Records an accepted envelope, and returns whether it has news for the tasks. */
    boolean record(PeerId from, Envelope envelope, long nowNanos, long engineNanos) {
        return views.computeIfAbsent(from, _ -> new PeerView()).record(envelope, round, nowNanos, engineNanos);
    }

    /** Forgets the reports of a peer, because it may return with another build. */
    void disconnected(PeerId id) {
        views.remove(id);
        recheckAll();
    }

    /** Returns whether the peer is connected, and has taken part since this time on the {@link EngineClock}. */
    public boolean isHeardSince(PeerId id, long engineNanos) {
        return isKnown(id) && Math.max(of(id).heardAt, heardAt(id)) >= engineNanos;
    }

    /** Returns when the engine of the peer was last heard, on the {@link EngineClock}, or {@link Long#MIN_VALUE}. */
    public long heardAt(PeerId id) {
        int place = placeOf(id);
        return place < known.length ? known[place].heardAt : Long.MIN_VALUE;
    }

    /** Lets the next envelope of this peer reach {@link LoopTask#onEnvelope}, even if it has no news. */
    public void recheck(PeerId id) {
        int place = placeOf(id);
        if (place < known.length) {
            known[place].envelope = null;
        }
    }

    public void recheckAll() {
        revision = storages.revision();
        for (Peer peer : known) {
            peer.envelope = null;
        }
    }

    /** Returns the sender if the frame is for the engine or has forwarded commands, and its envelope has no news. */
    @Nullable
    Peer findUnchanged(PeerId from, Bytes frame) {
        int place = placeOf(from);
        Envelope.Constants last = place < known.length ? known[place].envelope : null;
        return last != null && revision == storages.revision() && last.matches(frame) ? known[place] : null;
    }

    /** Records a frame of the engine that has passed the checks. */
    void remember(PeerId from, Bytes frame, long storageId, WriteCounts.Seen count, long engineNanos) {
        if (revision != storages.revision()) {
            recheckAll();
        }
        Peer peer = new Peer(from, storageId, count);
        peer.envelope = Envelope.Constants.of(frame);
        peer.heardAt = engineNanos;
        int place = placeOf(from);
        known = place < known.length ? known : Arrays.copyOf(known, place + 1);
        known[place] = peer;
    }

    void retain(Membership members) {
        known = Arrays.stream(known).filter(peer -> members.contains(peer.id)).toArray(Peer[]::new);
    }

    private int placeOf(PeerId id) {
        int place = 0;
        while (place < known.length && !known[place].id.equals(id)) {
            place++;
        }
        return place;
    }
}
