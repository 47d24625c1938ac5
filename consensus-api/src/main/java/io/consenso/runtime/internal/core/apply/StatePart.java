// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.Version;
import io.consenso.internal.disk.PresumedDiskError;
import io.consenso.runtime.internal.core.request.Reply;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.Entry;
import io.consenso.spi.MalformedFrameException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The share of a feature in the replicated state: its fields of an entry, and its section of a snapshot. The apply lane
 * calls the parts in the order of their list. What a part does to the state must depend only on the log.
 *
 * <p>Every part sees the snapshots, and the entries without commands, which carry the features' own changes. Only a part
 * that {@link #seesCommands} is also called for entries with commands, for calls of the state machine, and for queries.
 * The methods appear in the order in which an entry reaches them.
 */
public interface StatePart {
    /** Returns whether this part has work for each command. It is asked once. */
    default boolean seesCommands() {
        return false;
    }

    /** Sees a series of committed entries before the first of them is applied. Only for a part that sees commands. */
    default void beforeEntries(List<Entry> entries) {}

    /** Returns false if the lane must stop before this entry. It tries again after a commit or {@link ApplyLane#proceed}. */
    default boolean mayApply(EntryCodec.Batch batch) throws MalformedFrameException {
        return true;
    }

    default void beforeEntry(Entry entry, EntryCodec.Batch batch) {}

    /** Runs for an entry with a version, which need not be higher than the one before. */
    default void onVersion(Entry entry, Version before, Version raised) throws MalformedFrameException {}

    /** Applies commands of its own, at the log time of the entry. Returns the ordinal of the next command. */
    default int beforeCommands(Entry entry, EntryCodec.Batch batch, long timeMillis, int ordinal) {
        return ordinal;
    }

    /** Runs before a call that may change the state machine. */
    default void beforeCall() {}

    /** Returns true if this part will find out whether all replicas have thrown the error. Otherwise the replica halts. */
    default boolean verifiesLater(long index, long timeMillis, PresumedDiskError error) {
        return false;
    }

    default void afterCall(boolean hasReturned) {}

    /** Sees the outcome of a command. */
    default void onReply(Command command, Reply reply) {}

    /** Sees the outcome of a method without a reply, such as {@code sessionExpired}. */
    default void onNotified(String method, @Nullable Exception thrown) {}

    /** Runs while a state on disk still takes the writes of the entry. */
    default void afterCommands(Entry entry, EntryCodec.Batch batch) {}

    /** Runs when the entry has changed the state, before its last replies leave. */
    default void afterEntry(Entry entry, EntryCodec.Batch batch, long timeMillis) {}

    /** Runs when the applied position has reached an entry of any kind. */
    default void onApplied(Entry entry, long nowNanos) {}

    /** Runs after a series of entries, before the waiting queries. Only for a part that sees commands. */
    default void afterEntries(long appliedIndex) {}

    /** Returns whether queries may see the state at this index. */
    default boolean mayShow(long appliedIndex) {
        return true;
    }

    /** Adds this part to a snapshot. */
    default void capture(SnapshotHeader.Builder header) {}

    /** Restores this part from a snapshot of a group with this version, before the state machine is restored. */
    default void restore(SnapshotHeader header, Version group, long index) {}

    /** Restores what this part keeps in the files of the state machine, once they are open. */
    default void restoreFromFiles(SnapshotHeader header, long index) {}

    /** Runs when the whole snapshot is restored. The snapshot of a peer comes on the apply lane, the own before the start. */
    default void afterRestore(long index, boolean isFetched) {}

    /** Runs when the state machine has failed, and may be in any state. Any thread. */
    default void onFault() {}

    /** Runs when the lane applies nothing any more, perhaps several times. */
    default void onStop(ConsensusException.Halted reason) {}
}
