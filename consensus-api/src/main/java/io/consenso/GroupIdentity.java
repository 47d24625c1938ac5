// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

/**
 * Tells a group from others with the same name, and its history from those of its copies. A restore of a backup and a
 * recovery from a lost majority each begin a new history, in which acknowledged commands may be missing and log indexes
 * may have other entries.
 *
 * @param groupId a random number that the group draws after it is formed, and keeps in all its histories. 0 until
 *     the leader has logged the number and this process has learned it
 * @param historyId a random number for each restore and recovery; 0 in the first history
 */
public record GroupIdentity(long groupId, long historyId) {
    /** Returns whether the two are known to be different groups or histories. */
    public boolean differsFrom(GroupIdentity other) {
        return historyId != other.historyId || (groupId != 0 && other.groupId != 0 && groupId != other.groupId);
    }

    /** Returns whether this identity has all that the other one knows. */
    public boolean confirms(GroupIdentity other) {
        return historyId == other.historyId && (other.groupId == 0 || groupId == other.groupId);
    }

    /** Returns both ids in hexadecimal, joined by a hyphen. */
    @Override
    public String toString() {
        return Long.toHexString(groupId) + "-" + Long.toHexString(historyId);
    }
}
