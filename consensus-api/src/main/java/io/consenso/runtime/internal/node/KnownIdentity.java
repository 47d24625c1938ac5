// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.GroupIdentity;
import io.consenso.engine.InvariantViolation;
import io.consenso.runtime.proto.Continuation;
import io.consenso.runtime.proto.GroupConfig;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What a replica knows about the identity of its group. Thread-safe.
 *
 * <p>One replica begins a history alone, so its id is part of the configuration that every member receives when it joins.
 * The id of the group needs an agreement of the founders, so it comes from the log.
 */
public final class KnownIdentity {
    private volatile long groupId;
    private volatile long backupIndex;
    private volatile Map<Long, Long> takenOver = Map.of();
    private volatile Optional<GroupIdentity> identity = Optional.empty();

    /** Returns the identity, or empty if this replica is not a member yet. */
    public Optional<GroupIdentity> get() {
        return identity;
    }

    /** Returns the id of the group, or 0 if it is unknown. */
    public long groupId() {
        return groupId;
    }

    /** Returns the last entry of the backup from which the group was restored, or 0. */
    public long backupIndex() {
        return backupIndex;
    }

    /** Returns the ids of the histories that take-overs have continued, oldest first, with their last entry that is certain. */
    public Map<Long, Long> takenOver() {
        return takenOver;
    }

    public synchronized void joined(GroupConfig group) {
        Map<Long, Long> found = new LinkedHashMap<>();
        for (Continuation made : group.getContinuationsList()) {
            if (!made.getOfBackup() && made.getEndedHistoriesCount() > 0) {
                found.put(made.getEndedHistories(0), made.getLastIndex() - made.getUncertainEntries());
            }
        }
        takenOver = found;
        // A restore begins a new list.
        if (group.getContinuationsCount() > 0 && group.getContinuations(0).getOfBackup()) {
            backupIndex = group.getContinuations(0).getLastIndex();
        }
        int count = group.getContinuationsCount();
        long historyId = count == 0 ? 0 : group.getContinuations(count - 1).getStorageId();
        identity = Optional.of(new GroupIdentity(groupId, historyId));
    }

    /** Records the committed id of the group, unless it is 0. Throws if another one is known. */
    public synchronized void learn(long id) {
        if (id != 0 && id != groupId) {
            InvariantViolation.check(groupId == 0, "the log or the snapshot belongs to another group of the same name");
            groupId = id;
            identity = identity.map(known -> new GroupIdentity(id, known.historyId()));
        }
    }
}
