// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.log;

import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.Version;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** What differs in the runtime between a replica with data and a witness. */
public enum MemberKind {
    /** Stores and applies the commands. */
    FULL,

    /** Votes, but stores only the positions of entries and snapshots. */
    WITNESS;

    /** Returns whether the replica has a state, so that it fetches snapshots and can offer them. */
    public boolean hasState() {
        return this == FULL;
    }

    /** Returns the version that the replica supports. A witness understands all versions of the application. */
    public Version supported(ReplicaOptions options) {
        return new Version(options.libraryVersion(), hasState() ? options.version() : Integer.MAX_VALUE);
    }

    /** Returns the role until the engine runs. */
    public Role firstRole(boolean knowsMembers) {
        return !hasState() ? Role.WITNESS : knowsMembers ? Role.FOLLOWER : Role.LEARNER;
    }

    /** Returns what is stored of a change. A removed witness can receive commands from a member that no longer knows it. */
    Log.Batch toStore(Log.Batch batch) {
        if (hasState()) {
            return batch;
        }
        List<Entry> entries = batch.entries().stream().map(Entry::forWitness).toList();
        return new Log.Batch(batch.hardState(), batch.truncateFrom(), entries, batch.compactTo());
    }

    /** Returns whether the replica waits for no commit. The leader does not tell a witness at once what is committed. */
    public boolean isSettled(long commitIndex, long lastIndex) {
        return !hasState() || commitIndex == lastIndex;
    }

    /** Throws {@link ConsensusException.NotLeader} if the replica serves neither commands nor queries. */
    public void requireServes(PeerId self, Supplier<Optional<PeerId>> leader) {
        if (!hasState()) {
            throw new ConsensusException.NotLeader(
                    self + " is a witness, which stores no commands; use another replica", leader.get());
        }
    }

    /** Throws {@link IllegalStateException} if the members list the replica as the other kind. */
    public void requireListedIn(Membership members, PeerId self) {
        if (members.isWitness(self) == hasState()) {
            throw new IllegalStateException(
                    hasState()
                            ? self + " is a witness of this group; start it with witnesses"
                            : self + " was started as a witness, but the group has added it as a full member");
        }
    }
}
