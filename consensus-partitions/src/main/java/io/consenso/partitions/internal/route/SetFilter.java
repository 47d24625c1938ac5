// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.route;

import io.consenso.partitions.proto.Located;
import io.consenso.partitions.proto.SetIdentity;
import java.time.Duration;
import java.util.OptionalLong;

/** Keeps a remote client with the set of partitions that serves its first call. Lane of the channel only. */
final class SetFilter {
    /** As long as the client of a group waits before it follows another history. */
    private static final long REPLACED_AFTER_NANOS = Duration.ofSeconds(2).toNanos();

    private SetIdentity own = SetIdentity.getDefaultInstance();
    private OptionalLong onlyOthersSinceNanos = OptionalLong.empty();
    private long otherHeardAtNanos;
    private volatile boolean isReplaced;

    /** Returns whether calls may follow this answer. A new node may not have the final id of its set yet. */
    boolean accepts(Located answer, boolean mayChangeSet, long nowNanos) {
        SetIdentity set = answer.getSet();
        if (set.getId() == 0 || !answer.hasLayout()) {
            return true;
        } else if (own.getId() == 0 && !answer.getHolding().getServes()) {
            // A node whose data a restore has replaced still leads the client to the restored set.
            return true;
        } else if (!isOwn(set)) {
            // Between two searches, the own set is silent because it is not asked.
            boolean isNewSearch = nowNanos - otherHeardAtNanos >= 2 * REPLACED_AFTER_NANOS;
            long sinceNanos = isNewSearch ? nowNanos : onlyOthersSinceNanos.orElse(nowNanos);
            otherHeardAtNanos = nowNanos;
            onlyOthersSinceNanos = OptionalLong.of(sinceNanos);
            boolean isOverdue = isReplaced || nowNanos - sinceNanos >= REPLACED_AFTER_NANOS;
            if (!isOverdue || !mayChangeSet) {
                isReplaced = isOverdue;
                return false;
            }
        }
        own = set;
        onlyOthersSinceNanos = OptionalLong.empty();
        isReplaced = false;
        return true;
    }

    /** Nodes that come from 0.4 may have derived the id from different directories of one set. */
    private boolean isOwn(SetIdentity set) {
        return own.getId() == 0
                || own.getId() == set.getId()
                || own.getDirectoryId() == set.getDirectoryId()
                || set.getFormerIdsList().contains(own.getDirectoryId());
    }

    /** Returns whether only another set answers. Any thread. */
    boolean isReplaced() {
        return isReplaced;
    }
}
