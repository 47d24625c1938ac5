// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.EventPosition;
import io.consenso.GroupIdentity;
import io.consenso.runtime.internal.node.KnownIdentity;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.StoredFeed;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Knows the earlier histories from whose backups or stand-bys a group stems, and how much of their feeds it shares. A
 * take-over shares only the entries that the stand-by knew to be committed, because the former history may have replaced the
 * others. A recovery from a lost majority does not record how many those are, and so adds no ancestor. Thread-safe.
 */
final class Ancestors {
    private final KnownIdentity identity;

    // Guarded by this. Each position is the end of what a history shares with this one, the oldest first.
    private List<EventPosition> stored = List.of();
    private Optional<EventPosition> endOfSnapshot = Optional.empty();

    Ancestors(KnownIdentity identity) {
        this.identity = identity;
    }

    /** Returns the place up to which this group has the events of another history, if it is an ancestor. */
    Optional<Place> sharedEnd(GroupIdentity history) {
        return all().stream()
                .filter(end -> !end.history().orElseThrow().differsFrom(history))
                .map(Place::of)
                .findFirst();
    }

    /** Returns the ancestor in which this entry was applied first, or empty if the entry is of this history. */
    Optional<GroupIdentity> originOf(long index) {
        return all().stream().filter(end -> index < end.index()).findFirst().flatMap(EventPosition::history);
    }

    /**
     * Returns the stored ancestors, the history of the restored snapshot if that snapshot is a backup, and those that were
     * taken over. This is decided at each call, because a replica restores its snapshot before it knows its history.
     */
    private synchronized List<EventPosition> all() {
        List<EventPosition> all = new ArrayList<>(stored);
        endOfSnapshot.filter(end -> end.index() == identity.backupIndex() + 1).ifPresent(end -> add(end, all));
        identity.takenOver()
                .forEach((historyId, index) ->
                        add(Place.after(index).in(Optional.of(new GroupIdentity(identity.groupId(), historyId))), all));
        return all;
    }

    /** If this ancestor ends before an earlier one does, the group lacks the rest of that one too. */
    private static void add(EventPosition end, List<EventPosition> earlier) {
        GroupIdentity history = end.history().orElseThrow();
        if (earlier.stream().allMatch(other -> other.history().orElseThrow().differsFrom(history))) {
            earlier.replaceAll(
                    other -> other.index() > end.index() ? Place.of(end).in(other.history()) : other);
            earlier.add(end);
        }
    }

    void capture(StoredFeed.Builder feed) {
        all().forEach(end -> feed.addAncestors(Place.encode(end)));
    }

    synchronized void restore(SnapshotHeader header, long index) {
        stored = header.getFeed().getAncestorsList().stream().map(Place::decode).toList();
        snapshotEndsAt(IdentityCodec.decode(header.getIdentity()), index);
    }

    synchronized void snapshotEndsAt(GroupIdentity logged, long index) {
        endOfSnapshot =
                logged.groupId() != 0 ? Optional.of(Place.after(index).in(Optional.of(logged))) : Optional.empty();
    }
}
