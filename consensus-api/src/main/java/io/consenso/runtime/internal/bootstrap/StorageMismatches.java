// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.bootstrap;

import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import io.consenso.PeerId;
import io.consenso.internal.advice.WaitLog;
import io.consenso.internal.advice.WaitLog.Advice;
import io.consenso.runtime.internal.core.log.FoundingRecord;
import io.consenso.runtime.internal.core.log.FrameSender;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.PeerStorages;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.proto.StorageMismatch;
import io.consenso.spi.Frame;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * Tells a peer that the group counts another storage under its name, and turns such a report into advice. Loop lane
 * only.
 */
public final class StorageMismatches {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.member.StorageMismatches");

    private final ReplicaContext context;
    private final GroupSetup<?> setup;
    private final StoredState stored;
    private final PeerStorages peers;
    private final FrameSender frames;
    private final Handshakes handshakes;
    private final StorageIdUpgrade idUpgrade;
    private final WaitLog waits;
    private volatile Optional<String> advice = Optional.empty();

    StorageMismatches(
            ReplicaContext context,
            GroupSetup<?> setup,
            StoredState stored,
            FrameSender frames,
            Handshakes handshakes,
            StorageIdUpgrade idUpgrade) {
        this.context = context;
        this.setup = setup;
        this.stored = stored;
        peers = stored.peers();
        this.frames = frames;
        this.handshakes = handshakes;
        this.idUpgrade = idUpgrade;
        waits = new WaitLog(LOG, context.name());
    }

    void report(PeerId peer, long seen) {
        StorageMismatch.Builder mismatch = StorageMismatch.newBuilder()
                .setSeenStorageId(seen)
                .setKnownStorageId(peers.counted(peer))
                .setMembershipIndex(peers.membershipIndex());
        context.identity().get().map(IdentityCodec::encode).ifPresent(mismatch::setIdentity);
        frames.sendTo(seen, peer, Envelope.Kind.STORAGE_MISMATCH, Frame.of(Headers.encode(mismatch.build())));
    }

    /** Handles a report that the peer counts another storage of this replica. */
    void onReport(PeerId from, long storageId, StorageMismatch mismatch) {
        if (mismatch.getSeenStorageId() != stored.storageId()
                || (!peers.isListed() && idUpgrade.advice().isPresent())) {
            return;
        }
        GroupIdentity sender = IdentityCodec.decode(mismatch.getIdentity());
        long otherId = mismatch.getKnownStorageId();
        if (mismatch.hasIdentity()
                && context.identity().get().filter(sender::differsFrom).isPresent()) {
            handshakes.ignore(
                    from,
                    "ignores " + from + ", which has the data of " + sender + ", another group or history. To add it,"
                            + " move its data aside, and start it with an empty storage and join");
        } else if (peers.isListed() && isOutdated(mismatch)) {
            // The sender learns of this storage from the log.
            return;
        } else if (stored.isMember() && !peers.isListed()) {
            // The sender may only have missed that this storage is being added.
            advice = Optional.of(mismatchAdvice());
        } else if (mismatch.getMembershipIndex() == 0
                && idUpgrade.compare(from, storageId, FoundingRecord.EMPTY.orElse(context.self(), otherId))) {
            membersChanged();
        } else {
            advise();
        }
    }

    private boolean isOutdated(StorageMismatch mismatch) {
        return mismatch.getMembershipIndex() < peers.membershipIndex()
                || stored.record().lostOf(context.self()).contains(mismatch.getKnownStorageId());
    }

    private String mismatchAdvice() {
        PeerId self = context.self();
        return "the group knows another storage of " + self + ", which contains promises to the group. If this "
                + "replica was started with a wrong directory, restart it with the right one. If the storage is lost, "
                + "call replaceStorage(" + self + ") on the leader, or run consenso replace-disk. If the others are "
                + "no majority without it, run consenso recover";
    }

    private void advise() {
        advice = Optional.of(mismatchAdvice());
        // An autopilot replaces the storage by itself.
        if (!setup.mayFound()) {
            Advice wait = Advice.fault("waits, because " + mismatchAdvice());
            waits.update(Optional.of(wait), context.host().nanoTime());
        }
    }

    /** Call it when the members or the record have changed. */
    void membersChanged() {
        boolean isOther = stored.isMember() && peers.isOther(context.self(), stored.storageId());
        advice = idUpgrade.advice().or(() -> isOther ? Optional.of(mismatchAdvice()) : Optional.empty());
    }

    /** Returns what the operator must do about a storage that does not count. Any thread. */
    public Optional<String> advice() {
        return advice;
    }
}
