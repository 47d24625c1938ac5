// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.log;

import static io.consenso.runtime.internal.core.log.FoundingRecord.NONE;

import io.consenso.Membership;
import io.consenso.Membership.Member;
import io.consenso.PeerId;
import io.consenso.runtime.internal.wire.Envelope;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Knows which storage counts under each name, and to which one frames go. Loop lane only.
 *
 * <p>A replica that restarts with another storage has lost its promises. So a vote or an acknowledgement counts only for
 * the pair of name and storage id in the membership in use. The pairs come from the log or from the {@link
 * FoundingRecord}, never from meeting a peer. A name without an id has no vote, but counts in the size of the quorums.
 */
public final class PeerStorages {
    private final PeerId self;
    private final StoredState stored;

    /** The storages that have spoken last under their names, if they do not count. They may know newer members. */
    private final Map<PeerId, Long> met = new HashMap<>();

    private Optional<Membership> membership = Optional.empty();
    private volatile boolean isListed;
    private boolean isLeader;
    private int revision;

    PeerStorages(PeerId self, StoredState stored) {
        this.self = self;
        this.stored = stored;
    }

    /** Returns the storage that counts for this member of any membership, or {@link FoundingRecord#NONE}. */
    private long countedAs(PeerId name, Member member) {
        Optional<Membership> founders = stored.founders();
        Member founder = founders.isEmpty() ? null : founders.get().members().get(name);
        boolean isFounder = founder != null && founder.number() == member.number();
        long inLog = member.storageId();
        FoundingRecord record = stored.record();
        return isFounder && (inLog == NONE || record.lostOf(name).contains(inLog)) ? record.idOf(name) : inLog;
    }

    /** Returns the storage that counts under this name now, or {@link FoundingRecord#NONE}. */
    public long counted(PeerId name) {
        return isMember(name) ? countedAs(name, membership.orElseThrow().member(name)) : NONE;
    }

    public boolean counts(PeerId name, long storageId) {
        return storageId != NONE && counted(name) == storageId;
    }

    /** Returns whether another storage counts under this name. */
    public boolean isOther(PeerId name, long storageId) {
        return counted(name) != NONE && !counts(name, storageId);
    }

    /** Returns whether the member with this replica's name is this replica, and not another storage. */
    public boolean isSelf(Member member) {
        return countedAs(self, member) == stored.storageId();
    }

    /** Returns whether this storage counts. False until a new member has received enough of the log. Any thread. */
    public boolean isListed() {
        return isListed;
    }

    /** Returns whether the membership in use has this name. */
    public boolean isMember(PeerId name) {
        return membership.isPresent() && membership.get().contains(name);
    }

    public Set<PeerId> names() {
        return membership
                .<Set<PeerId>>map(members -> members.members().keySet())
                .orElse(Set.of());
    }

    public Set<PeerId> voters() {
        return membership.<Set<PeerId>>map(Membership::voters).orElse(Set.of());
    }

    /** Returns the index of the log entry that set the members; 0 for the founding ones. */
    public long membershipIndex() {
        return membership.map(Membership::index).orElse(0L);
    }

    /** Sets the members according to the log. */
    void onMembers(Membership members) {
        Map<PeerId, Long> before = new HashMap<>();
        names().forEach(name -> before.put(name, counted(name)));
        membership = Optional.of(members);
        met.keySet().removeIf(name -> counted(name) != NONE && counted(name) != before.getOrDefault(name, NONE));
        // A leader still sends to removed members for some time, but not to a new storage that waits to be added.
        before.forEach((name, storageId) -> {
            if (!isMember(name) && storageId != NONE && (isLeader || !met.containsKey(name))) {
                met.put(name, storageId);
            }
        });
        refresh();
    }

    /** Returns whether {@link #onMembers(Membership)} was called. */
    boolean knowsMembers() {
        return membership.isPresent();
    }

    /** Call it when the record, the founders or the own id have changed. */
    void refresh() {
        isListed = counts(self, stored.storageId());
        revision++;
    }

    public void setLeader(boolean leads) {
        revision += isLeader == leads ? 0 : 1;
        isLeader = leads;
    }

    /** Records that a storage of this group has spoken. The messages that the engine has made must be sent before. */
    public void meet(PeerId name, long storageId) {
        if (counts(name, storageId)) {
            revision += met.remove(name) == null ? 0 : 1;
        } else if (!isLeader || !met.containsKey(name)) {
            met.put(name, storageId);
            revision++;
        }
    }

    /**
     * Returns the storage with which this replica exchanges frames under this name. A leader has nothing to learn from
     * one that does not count. Others do: their leader may be newer than their log.
     */
    public long addressOf(PeerId name) {
        long storageId = met.containsKey(name) && !(isLeader && isMember(name)) ? met.get(name) : counted(name);
        return storageId == NONE ? Envelope.NO_STORAGE : storageId;
    }

    /** Returns a number that changes whenever an answer of this class may change. */
    public int revision() {
        return revision;
    }
}
