// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.EventPosition;
import io.consenso.GroupIdentity;
import io.consenso.runtime.internal.node.KnownIdentity;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.StoredFeed;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Knows the earlier histories from whose backups a group stems, and how much of their feeds it shares. A recovery from a
 * lost majority adds none, because the survivor may have had entries that the others have replaced. Thread-safe.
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
     * Returns the stored ancestors, and the history of the restored snapshot if that snapshot is a backup. This is
     * decided at each call, because a replica restores its snapshot before it knows whether it is a backup.
     */
    private synchronized List<EventPosition> all() {
        Optional<EventPosition> ofBackup = endOfSnapshot.filter(end -> end.index() == identity.backupIndex() + 1
                && stored.stream().noneMatch(earlier -> earlier.history().equals(end.history())));
        return Stream.concat(stored.stream(), ofBackup.stream()).toList();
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
