// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.Bytes;
import io.consenso.Internal;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.engine.MembershipCodec;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.proto.RuntimeState;
import io.consenso.spi.Entry;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Finds the members of a group in parts of its stored data, for tools.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class StoredMembers {
    private StoredMembers() {}

    /** Returns the founding members, if the hard state names them. */
    public static Optional<Membership> founders(Bytes hardState) {
        try {
            RuntimeState state = RuntimeState.parseFrom(hardState.toArray());
            return state.hasGroup() ? Optional.of(GroupSetup.foundersOf(state.getGroup())) : Optional.empty();
        } catch (InvalidProtocolBufferException _) {
            return Optional.empty();
        }
    }

    /**
     * Returns the voters that store the commands, according to the last known members. Returns empty if no members are
     * known. A learner does not count, because it may have received nothing yet.
     *
     * @param founders the founding members, if the log still begins with its first entry
     * @param entries the entries that change the members, in order. Some may be missing
     */
    public static Optional<SortedSet<PeerId>> holders(
            Optional<Membership> founders, Optional<SnapshotMeta> snapshot, List<Entry> entries) {
        Optional<Membership> applied = snapshot.map(SnapshotMeta::membership).or(() -> founders);
        Optional<Membership> last = applied;
        for (Entry entry : entries) {
            if (entry.index() > snapshot.map(SnapshotMeta::index).orElse(0L)) {
                applied = applied.map(members -> MembershipCodec.after(members, entry.payload()));
                last = Optional.of(MembershipCodec.decode(entry.payload()));
            }
        }
        // The two differ if an entry is missing, or if the last one is to be ignored. Only a voter of both is certain.
        Optional<SortedSet<PeerId>> holders = last.map(StoredMembers::holders);
        if (holders.isPresent() && applied.isPresent()) {
            holders.get().retainAll(holders(applied.get()));
        }
        return holders;
    }

    private static SortedSet<PeerId> holders(Membership members) {
        SortedSet<PeerId> holders = new TreeSet<>(members.voters());
        holders.removeAll(members.witnesses());
        return holders;
    }
}
