// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.repair;

import io.consenso.LogPosition;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.engine.MembershipCodec;
import io.consenso.engine.Progress.Fetch;
import io.consenso.runtime.internal.core.log.FrameSender;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.proto.LogEnd;
import io.consenso.runtime.proto.SnapshotChunk;
import io.consenso.runtime.proto.SnapshotNeed;
import io.consenso.runtime.proto.SnapshotRequest;
import io.consenso.runtime.proto.SnapshotSupply;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Asks the peers in turn for a snapshot that replaces damaged data. {@link SnapshotSupplier} answers. Loop lane only.
 *
 * <p>A member with data that has applied far enough offers a snapshot, and takes one first if needed. The question
 * names the entries that the replica knows to be committed, so this mostly works without a leader. If a damaged entry
 * was never committed, a leader appends empty entries up to its index.
 */
public final class SnapshotSearch {

    private final ReplicaContext context;
    private final FrameSender frames;
    private final EntrySearch entries;
    private final NavigableSet<PeerId> peers;

    private PeerId lastAsked;
    private Optional<Fetch> found = Optional.empty();

    /** The highest commit index that a peer has reported; negative before the first answer. */
    private long commitIndex = -1;

    /** Whether a peer has answered without a snapshot. */
    private boolean isRefused;

    private PeerId lastReporting;

    SnapshotSearch(ReplicaContext context, FrameSender frames, EntrySearch entries, Collection<PeerId> peers) {
        this.entries = entries;
        this.context = context;
        this.frames = frames;
        this.peers = new TreeSet<>(peers);
        lastAsked = context.self();
        lastReporting = context.self();
    }

    /** Adds a peer that the damaged data may have named. */
    void addPeer(PeerId peer) {
        peers.add(peer);
    }

    /** Returns a snapshot that contains this entry, if a peer has offered one. */
    Optional<Fetch> found(long index) {
        found = found.filter(fetch -> fetch.meta().index() >= index);
        return found;
    }

    void failed(Fetch fetch) {
        found = found.filter(wanted -> !wanted.equals(fetch));
    }

    /** Returns whether a peer has answered without a snapshot. */
    boolean isRefused() {
        return isRefused;
    }

    /** Makes the next question go to the peer that has last reported on an entry. */
    void stayWithReporter() {
        PeerId before = peers.lower(lastReporting);
        lastAsked = before == null ? peers.last() : before;
    }

    /** Asks the next peer for a snapshot that contains this entry, or else for its report on the last damaged entry. */
    void askNext(long index, List<LogPosition> committed) {
        if (peers.isEmpty()) {
            return;
        }
        lastAsked = Objects.requireNonNullElse(peers.higher(lastAsked), peers.first());
        SnapshotNeed.Builder need = SnapshotNeed.newBuilder()
                .setIdentity(IdentityCodec.encode(context.identity().get().orElseThrow()))
                .setIndexMin(index);
        committed.forEach(position ->
                need.addCommitted(LogEnd.newBuilder().setIndex(position.index()).setEpoch(position.epoch())));
        entries.question().ifPresent(need::setQuestion);
        SnapshotRequest request = SnapshotRequest.newBuilder().setNeed(need).build();
        frames.sendToAnyStorage(lastAsked, Envelope.Kind.SNAPSHOT_REQUEST, Frame.of(Headers.encode(request)));
    }

    void onAnswer(PeerId from, SnapshotChunk answer) throws MalformedFrameException {
        if (!answer.hasSupply()) {
            return;
        }
        SnapshotSupply supply = answer.getSupply();
        if (IdentityCodec.decode(supply.getIdentity())
                .differsFrom(context.identity().get().orElseThrow())) {
            return;
        }
        commitIndex = Math.max(commitIndex, answer.getCommitIndex());
        if (found.isEmpty() && supply.hasMembership()) {
            found = Optional.of(new Fetch(from, snapshotOf(supply)));
        }
        isRefused |= !supply.hasMembership();
        if (supply.hasReport()) {
            lastReporting = from;
            entries.onReport(from, supply.getReport(), answer.getCommitIndex());
        }
    }

    private static SnapshotMeta snapshotOf(SnapshotSupply supply) throws MalformedFrameException {
        try {
            return new SnapshotMeta(
                    supply.getIndex(), supply.getEpoch(), MembershipCodec.decode(supply.getMembership()));
        } catch (IllegalArgumentException e) {
            throw new MalformedFrameException("invalid offer of a snapshot: " + e.getMessage());
        }
    }

    /** Returns how far the search for a snapshot with this entry is. */
    String describe(long index) {
        if (found.isPresent()) {
            return "fetches a snapshot from " + found.get().from();
        }
        if (0 <= commitIndex && commitIndex < index) {
            return "waits until another member knows that entry " + index + " is committed";
        }
        return "asks " + peers + " for a snapshot up to entry " + index;
    }
}
