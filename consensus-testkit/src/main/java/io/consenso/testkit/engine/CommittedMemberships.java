// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.MembershipCodec;
import io.consenso.engine.Progress;
import io.consenso.spi.Entry;
import io.consenso.spi.LogView;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Knows the members of a group at each committed index. */
final class CommittedMemberships {
    private final NavigableMap<Long, Membership> byIndex = new TreeMap<>();
    private final Map<PeerId, Pair> lastEqual = new HashMap<>();

    private record Pair(Membership used, Membership known) {}

    /** Adds the membership with which a replica starts. */
    void started(Membership membership) {
        byIndex.putIfAbsent(membership.index(), membership);
    }

    void committed(Entry entry) {
        if (entry.kind() == Entry.Kind.MEMBERSHIP && !byIndex.containsKey(entry.index())) {
            Membership after = at(entry.index())
                    .map(before -> MembershipCodec.after(before, entry.payload()))
                    .orElseGet(() -> MembershipCodec.decode(entry.payload()));
            byIndex.put(after.index(), after);
        }
    }

    /** Returns the membership that the newest entry up to this index has set. */
    Optional<Membership> at(long index) {
        return Optional.ofNullable(byIndex.floorEntry(index)).map(Map.Entry::getValue);
    }

    /**
     * Returns whether a replica uses the right membership: the committed one, that of a later entry in its log, or a
     * later committed one that does not contain the replica. A replica with a new storage is not one of the founding
     * members, even if its name is.
     */
    boolean isRight(PeerId self, Progress progress, LogView log) {
        Membership used = progress.membership();
        if (used.index() <= progress.commitIndex()) {
            Optional<Membership> known = at(progress.commitIndex());
            return known.isPresent() && isSame(self, used, known.get());
        }
        if (!used.contains(self) && used.equals(byIndex.get(used.index()))) {
            return true;
        }
        return log.entries(used.index(), used.index() + 1, 1).stream()
                .anyMatch(entry -> entry.kind() == Entry.Kind.MEMBERSHIP
                        && MembershipCodec.decode(entry.payload()).equals(used));
    }

    /** Compares two memberships. This is slow and needed at each poll, so the last equal pair is remembered. */
    @SuppressWarnings("ReferenceEquality") // only a short cut
    private boolean isSame(PeerId self, Membership used, Membership known) {
        Pair last = lastEqual.get(self);
        if (last != null && last.used() == used && last.known() == known) {
            return true;
        }
        boolean isSame = used.equals(known) || (used.index() == 0 && used.equals(known.without(self)));
        if (isSame) {
            lastEqual.put(self, new Pair(used, known));
        }
        return isSame;
    }

    @Override
    public String toString() {
        return byIndex.toString();
    }
}
