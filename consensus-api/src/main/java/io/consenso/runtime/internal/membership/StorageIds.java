// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.membership;

import io.consenso.Membership;
import io.consenso.Membership.Member;
import io.consenso.PeerId;
import io.consenso.runtime.internal.core.log.FoundingRecord;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** Derives memberships that differ only in storage ids. */
final class StorageIds {
    private StorageIds() {}

    /** Returns the members with these ids for those that have none. */
    static Membership added(Membership members, ToLongFunction<PeerId> ids) {
        return replaced(members, members.index(), name -> {
            long known = members.member(name).storageId();
            return known == FoundingRecord.NONE ? ids.applyAsLong(name) : known;
        });
    }

    /** Returns whether the later members only add ids to the earlier ones. */
    static boolean areOnlyAdded(Membership earlier, Membership later) {
        return earlier.members().keySet().equals(later.members().keySet())
                && later.equals(at(added(earlier, name -> later.member(name).storageId()), later.index()));
    }

    /** Returns the members as if they were set at this index. */
    static Membership at(Membership members, long index) {
        return replaced(members, index, name -> members.member(name).storageId());
    }

    /** Returns the members with other ids, as if they were set at this index. */
    static Membership replaced(Membership members, long index, ToLongFunction<PeerId> ids) {
        SortedMap<PeerId, Member> details = new TreeMap<>(members.members());
        details.replaceAll((name, member) ->
                new Member(member.number(), ids.applyAsLong(name), member.address(), member.isWitness()));
        return new Membership(
                index, members.voters(), members.learners(), members.change(), details, members.numbered());
    }
}
