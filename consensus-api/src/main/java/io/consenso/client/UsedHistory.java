// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.GroupIdentity;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.proto.ClientReply;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The history that a client uses: that of the first leader that it finds, or of the first replica that answers a query.
 * Another history lacks what the client has written and read, so only {@link #moveTo} changes it.
 */
final class UsedHistory {
    private volatile Optional<GroupIdentity> used = Optional.empty();

    private final Set<GroupIdentity> left = new HashSet<>();

    /** How the sender of a reply is related to the history. */
    enum Relation {
        /** It has the same identity, or the client has none yet. */
        SAME,
        /** It does not know the id of its group. */
        UNKNOWN,
        /** It belongs to another group or history. */
        OTHER
    }

    /** Returns the identity, or empty until the first use. Any thread. */
    Optional<GroupIdentity> get() {
        return used;
    }

    /** Returns whether replies can be told from those of every other group. */
    boolean hasGroupId() {
        return used.isPresent() && used.get().groupId() != 0;
    }

    /** Returns whether the sender of a reply is left from the first history of the group, and the client uses a later one. */
    boolean supersedes(ClientReply reply) {
        GroupIdentity sender = IdentityCodec.decode(reply.getIdentity());
        return sender.historyId() == 0
                && used.filter(own -> own.historyId() != 0 && own.groupId() == sender.groupId())
                        .isPresent();
    }

    /** Returns whether the client has moved away from this history. */
    boolean hasLeft(GroupIdentity history) {
        return left.contains(history);
    }

    void moveTo(GroupIdentity next) {
        used.ifPresent(left::add);
        used = Optional.of(next);
    }

    /** Compares the sender of a reply with the history. */
    Relation compare(ClientReply reply) {
        if (!reply.hasIdentity()) {
            // A replica sends no identity until it has learned the id of its group.
            return hasGroupId() ? Relation.UNKNOWN : Relation.SAME;
        }
        GroupIdentity sender = IdentityCodec.decode(reply.getIdentity());
        if (used.isPresent() && !sender.confirms(used.get())) {
            return sender.differsFrom(used.get()) ? Relation.OTHER : Relation.UNKNOWN;
        }
        return Relation.SAME;
    }

    /** Does the same, and takes the identity of the sender if that is the first or a more complete one. */
    Relation compareAndLearn(ClientReply reply) {
        Relation relation = compare(reply);
        if (relation != Relation.SAME || !reply.hasIdentity()) {
            return relation;
        }
        boolean isAnswer = reply.hasResults() || reply.getReplyCase() == ClientReply.ReplyCase.REPLY_NOT_SET;
        if (!hasGroupId() && (isAnswer || reply.getLocation().getLeads())) {
            used = Optional.of(IdentityCodec.decode(reply.getIdentity()));
        }
        return Relation.SAME;
    }
}
