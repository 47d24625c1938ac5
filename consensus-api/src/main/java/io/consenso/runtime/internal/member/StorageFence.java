// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.member;

import io.consenso.PeerId;
import io.consenso.runtime.internal.log.FrameSender;
import io.consenso.runtime.internal.log.GroupSetup;
import io.consenso.runtime.internal.log.PeerStorages;
import io.consenso.runtime.internal.log.StoredState;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.proto.StorageMismatch;
import io.consenso.spi.Frame;
import java.util.OptionalLong;

/**
 * Accepts or refuses each frame by the storage ids of its sender and its receiver. A replica that restarts with another
 * storage has lost its promises, so its messages must not count. Loop lane only.
 */
public final class StorageFence {
    private final ReplicaContext context;
    private final GroupSetup<?> setup;
    private final StoredState stored;
    private final PeerStorages peers;
    private final FrameSender frames;
    private final Invitations invitations;
    private final GroupIdInquiry inquiry;

    StorageFence(
            ReplicaContext context,
            GroupSetup<?> setup,
            StoredState stored,
            FrameSender frames,
            Invitations invitations) {
        this.context = context;
        this.setup = setup;
        this.stored = stored;
        peers = stored.peers();
        this.frames = frames;
        this.invitations = invitations;
        inquiry = new GroupIdInquiry(context);
    }

    /** Returns whether a frame may be processed. Sends a reply if the peer uses another storage than before. */
    public boolean accepts(PeerId from, Envelope envelope) {
        if (!envelope.isFor(stored.storageId())) {
            // The peer is running and knows another storage of this replica. Its reply will report that.
            invitations.sendHelloOnce(from);
            invitations.logLostStorage();
            return false;
        }
        boolean isKnown = peers.storageOf(from).isPresent();
        if (!isKnown && stored.isMember()) {
            invitations.heardUnknown(from);
        } else if (!setup.kind().hasState()
                && envelope.kind() == Envelope.Kind.ENGINE
                && stored.isMember()
                && inquiry.isDue(envelope.version())) {
            invitations.sendHello(from);
        }
        long storageId = envelope.storageId();
        return switch (envelope.kind()) {
            case STORAGE_MISMATCH, STORAGE_REPLACED -> true;
            case CONFIG_MISMATCH -> !isOther(from, storageId);
            // An invitation or a confirmation also counts if its sender has a new storage.
            case HELLO, HELLO_CONFIRMED -> !stored.isMember() || !refuses(from, storageId);
            case ENGINE, FORWARD, SNAPSHOT_REQUEST, SNAPSHOT_CHUNK, SLEEP, ASLEEP, WAKE, REMOVED, DIGESTS ->
                stored.isMember() && isKnown && !refuses(from, storageId);
        };
    }

    boolean isOther(PeerId from, long storageId) {
        OptionalLong known = peers.storageOf(from);
        return peers.isListed(from) && known.isPresent() && known.getAsLong() != storageId;
    }

    /** Returns whether the peer uses another storage than before. Tells it which one is known. */
    boolean refuses(PeerId from, long seen) {
        if (!isOther(from, seen)) {
            return false;
        }
        invitations.answered(from, seen);
        StorageMismatch.Builder mismatch = StorageMismatch.newBuilder()
                .setSeenStorageId(seen)
                .setKnownStorageId(peers.addressOf(from))
                .setMembershipIndex(peers.membershipIndex());
        context.identity().get().map(IdentityCodec::encode).ifPresent(mismatch::setIdentity);
        frames.sendTo(seen, from, Envelope.Kind.STORAGE_MISMATCH, Frame.of(Headers.encode(mismatch.build())));
        return true;
    }

    /** Returns whether an accepted frame of the engine has no other effect here. */
    public boolean onlyChecks() {
        return setup.kind().hasState() || context.identity().groupId() != 0;
    }
}
