// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.log;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.proto.PeerStorage;
import io.consenso.runtime.proto.RuntimeState;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Knows which storage of each peer counts. Loop lane only. */
public final class PeerStorages {
    private final Map<PeerId, PeerStorage> peers = new TreeMap<>();

    /** The storage ids of processes that are not members according to this log. Not stored. */
    private final Map<PeerId, Long> met = new HashMap<>();

    /** The storage ids with which the engine exchanges messages of removed members. Not stored. */
    private final Map<PeerId, Long> removed = new HashMap<>();

    private Optional<Membership> membership = Optional.empty();

    private volatile boolean isListed;

    private boolean mayLead;

    private boolean changed;
    private int revision;

    PeerStorages(List<PeerStorage> stored) throws IOException {
        for (PeerStorage peer : stored) {
            peers.put(peerOf(peer), peer);
        }
    }

    /**
     * Sets the members according to the log. The log says which storage each member has. It does not say so for the
     * founding members before the first change, so their ids are learned when the group is formed.
     *
     * @param containSelf whether this storage is among them
     */
    void follow(Membership members, boolean containSelf) {
        membership.ifPresent(before ->
                before.members().keySet().forEach(peer -> storageOf(peer).ifPresent(id -> removed.put(peer, id))));
        removed.keySet().removeAll(members.members().keySet());
        membership = Optional.of(members);
        isListed = containSelf;
        revision++;
    }

    /** Returns whether {@link #follow(Membership, boolean)} was called. */
    boolean knowsMembers() {
        return membership.isPresent();
    }

    /** Sets the role in the protocol. A removed replica may still campaign or lead. */
    public void follow(Role role) {
        boolean before = mayLead;
        mayLead = role != Role.LEARNER && role != Role.WITNESS;
        revision += mayLead == before ? 0 : 1;
    }

    /** Records that the log must add this replica before it counts. */
    void awaitAddition() {
        isListed = false;
        mayLead = false;
        revision++;
    }

    /** Returns the known storage id of the peer. */
    public OptionalLong storageOf(PeerId peer) {
        if (!isListed(peer)) {
            Long seen = met.get(peer);
            return seen == null ? OptionalLong.empty() : OptionalLong.of(seen);
        }
        PeerStorage known = peers.get(peer);
        long inLog = membership.map(members -> members.member(peer).storageId()).orElse(0L);
        if (inLog != 0 && (known == null || !known.getLostStorageIdsList().contains(inLog))) {
            return OptionalLong.of(inLog);
        }
        return known == null ? OptionalLong.empty() : OptionalLong.of(known.getStorageId());
    }

    /**
     * Returns whether the log names another storage of a founder than this replica has met, although the founder was never
     * removed. That happens if the leader has met only the later storage.
     */
    public boolean isSuperseded(PeerId peer, Membership founders) {
        PeerStorage first = peers.get(peer);
        return first != null
                && isListed(peer)
                && founders.contains(peer)
                && membership.orElseThrow().member(peer).number()
                        == founders.member(peer).number()
                && first.getStorageId() != addressOf(peer);
    }

    /**
     * Returns whether the log says which storage of the peer counts. It always does for a replica that may count votes.
     * Only a replica that waits to be added must accept any storage, because its leader may be newer than its log.
     */
    public boolean isListed(PeerId peer) {
        return (isListed || mayLead)
                && membership.isPresent()
                && membership.get().contains(peer);
    }

    /** Returns the members according to the log, and the other given processes. */
    public Set<PeerId> peersWith(Set<PeerId> others) {
        Set<PeerId> all = new TreeSet<>(others);
        membership.ifPresent(members -> all.addAll(members.members().keySet()));
        return all;
    }

    /** Returns the index of the log entry that set the members; 0 for the founding ones. */
    public long membershipIndex() {
        return membership.map(Membership::index).orElse(0L);
    }

    /**
     * Returns whether the log contains this replica. False until a new member has received enough of it. Any thread.
     */
    public boolean isListed() {
        return isListed;
    }

    /** Forgets the storage of a process that is not a member, because it may have a new one. */
    public void forget(PeerId peer) {
        met.remove(peer);
        revision++;
    }

    /** Returns the known storage id of the peer, or {@link Envelope#ANY_STORAGE} if there is none. */
    public long addressOf(PeerId peer) {
        return storageOf(peer).orElse(Envelope.ANY_STORAGE);
    }

    /**
     * Returns which storage of the peer may receive messages of the engine. The engine still sends messages to removed
     * members for some time. They are not for a new storage, which may already wait to be added under the same name.
     */
    long engineAddressOf(PeerId peer) {
        Long left = removed.get(peer);
        return left == null ? addressOf(peer) : left;
    }

    /**
     * Adds the storage id of a member, unless one is known already. Stored with the next write. For other processes, the
     * newest id counts.
     */
    public void learn(PeerId peer, long storageId) {
        if (!isListed(peer)) {
            met.put(peer, storageId);
            revision++;
        } else if (storageOf(peer).isEmpty()) {
            put(PeerStorage.newBuilder().setPeer(peer.value()).setStorageId(storageId));
        }
    }

    /**
     * Records which storage of a removed member has sent a message of the engine. The member may have returned with a new
     * storage, and may even lead, before this log says so. Then that storage must receive the answers.
     */
    public void heardRemoved(PeerId peer, long storageId) {
        Long before = removed.replace(peer, storageId);
        revision += before == null || before == storageId ? 0 : 1;
    }

    /**
     * Replaces the lost storage of a peer. Returns false if {@code lostId} is not the known storage id, or if the new
     * storage is itself known to be lost. Stored with the next write.
     */
    public boolean replace(PeerId peer, long lostId, long storageId) {
        PeerStorage known = peers.getOrDefault(
                peer, PeerStorage.newBuilder().setPeer(peer.value()).build());
        if (!storageOf(peer).equals(OptionalLong.of(lostId))
                || known.getLostStorageIdsList().contains(storageId)) {
            return false;
        }
        put(known.toBuilder().addLostStorageIds(lostId).setStorageId(storageId));
        return true;
    }

    private void put(PeerStorage.Builder peer) {
        peers.put(PeerId.of(peer.getPeer()), peer.build());
        changed = true;
        revision++;
    }

    private static PeerId peerOf(PeerStorage stored) throws IOException {
        try {
            return PeerId.of(stored.getPeer());
        } catch (IllegalArgumentException e) {
            throw new IOException("the group's hard state contains an invalid peer id; the storage is damaged", e);
        }
    }

    /** Returns the peers whose storage ids are stored. */
    Set<PeerId> storedPeers() {
        return peers.keySet();
    }

    /** Returns a number that changes whenever an answer of this class may change. */
    public int revision() {
        return revision;
    }

    /** Forgets the stored ids. */
    void clear() {
        peers.clear();
        changed = true;
        revision++;
    }

    /** Returns whether the ids have changed since the last call of {@link #writeTo}. */
    boolean isChanged() {
        return changed;
    }

    void writeTo(RuntimeState.Builder state) {
        state.addAllPeers(peers.values());
        changed = false;
    }
}
