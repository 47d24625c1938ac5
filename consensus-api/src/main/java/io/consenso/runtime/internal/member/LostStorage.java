// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.member;

import io.consenso.GroupIdentity;
import io.consenso.PeerId;
import io.consenso.runtime.internal.log.PeerStorages;
import io.consenso.runtime.internal.log.StoredState;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.proto.Introduction;
import io.consenso.runtime.proto.StorageMismatch;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles the reports that a storage of this replica, or of a peer, is lost and has a successor. Loop lane only. */
public final class LostStorage {
    private static final Logger LOG = LoggerFactory.getLogger(LostStorage.class);

    private final ReplicaContext context;
    private final StoredState stored;
    private final PeerStorages peers;
    private final Introductions introductions;
    private final Invitations invitations;
    private final Confirmations confirmations;
    private final Runnable beforeReplaced;
    private final Consumer<PeerId> onReplaced;

    /** The founders whose earlier storage the engine has forgotten. Forgetting can cost an election. */
    private final Set<PeerId> superseded = new HashSet<>();

    /**
     * @param beforeReplaced called before a peer's lost storage is replaced
     * @param onReplaced called after a peer's lost storage was replaced, because the promises of that peer are lost
     */
    public LostStorage(
            ReplicaContext context,
            StoredState stored,
            GroupFormation formation,
            Runnable beforeReplaced,
            Consumer<PeerId> onReplaced) {
        this.context = context;
        this.stored = stored;
        peers = stored.peers();
        introductions = formation.introductions();
        invitations = formation.invitations();
        confirmations = formation.confirmations();
        this.beforeReplaced = beforeReplaced;
        this.onReplaced = onReplaced;
    }

    /**
     * Handles a report that the peer knows this replica with another storage. If this storage is empty, waits until the
     * group has replaced the lost one. Otherwise throws unless the operator has confirmed, now or earlier, that this
     * storage replaces the lost one. If the peer does not know yet that this storage was added to the group, tells it.
     * Otherwise the peer could not receive the missing entries from this replica.
     *
     * <p>This is safe although the peer then counts votes of this replica for the lost one: this replica has durably stored
     * the entry that removed the lost one, so it votes for no replica that lacks this entry. The entry is committed, even
     * if this replica does not know it after a restart. Otherwise the new storage could not have been added.
     */
    public void onStorageMismatch(PeerId from, StorageMismatch mismatch) {
        if (mismatch.getSeenStorageId() != stored.storageId() || !peers.isListed()) {
            return;
        }
        GroupIdentity sender = IdentityCodec.decode(mismatch.getIdentity());
        if (mismatch.hasIdentity()
                && context.identity().get().filter(sender::differsFrom).isPresent()) {
            if (introductions.isNewMismatch(from)) {
                LOG.warn(
                        "{}: ignores {}, which has the data of {}, another group or history. To add it, start it with an "
                                + "empty storage and join",
                        context.name(),
                        from,
                        sender);
            }
            return;
        }
        long lostId = mismatch.getKnownStorageId();
        if (mismatch.getMembershipIndex() < peers.membershipIndex()) {
            introductions.replace(from, lostId);
            return;
        }
        // The operator's confirmation counts only in a group that still has its founding members.
        if (context.replaceLostStorage() && mismatch.getMembershipIndex() == 0) {
            stored.addReplaced(lostId);
        } else if (!stored.hasReplaced(lostId) && !stored.isMember()) {
            invitations.logLostStorage();
            return;
        } else if (!stored.hasReplaced(lostId)
                && sender.groupId() == 0
                && context.identity().groupId() != 0) {
            // The sender lacks the id, so it may be of another group. It refuses this replica in any case.
            return;
        } else if (!stored.hasReplaced(lostId)) {
            throw new IllegalStateException("peer " + from + " knows another storage of " + context.self() + ": "
                    + Long.toHexString(lostId) + " instead of " + Long.toHexString(mismatch.getSeenStorageId())
                    + ". That storage contains promises to the group. Start the replica with its old directory. If "
                    + "that is lost, start it with an empty one and call replaceStorage on the leader");
        }
        introductions.replace(from, lostId);
    }

    /** Forgets the promises of a founder's earlier storage, before this replica confirms the one that the log names. */
    public void beforeHello(PeerId from, Introduction introduction) {
        if (!introduction.getMember() && introductions.isSuperseded(from) && superseded.add(from)) {
            onReplaced.accept(from);
        }
    }

    /**
     * Handles a report that the peer has lost its storage and restarts with a new one, as its operator has confirmed.
     */
    public void onStorageReplaced(PeerId from, long storageId, Introduction introduction) {
        if (!introductions.isSameGroup(from, introduction)) {
            introductions.refuse(from, storageId);
            return;
        }
        if (peers.addressOf(from) != storageId) {
            // Sends the engine's messages to the old storage first, while its id is still known.
            beforeReplaced.run();
            if (!peers.replace(from, introduction.getReplacedStorageId(), storageId)) {
                return;
            }
            LOG.warn(
                    "{}: {} has lost its storage and restarted with a new one, as confirmed by its operator",
                    context.name(),
                    from);
            confirmations.remove(from);
            onReplaced.accept(from);
        }
        introductions.confirm(from, 0L);
    }
}
