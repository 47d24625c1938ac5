// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.base;

import io.consenso.GroupIdentity;
import io.consenso.partitions.proto.Identity;
import java.util.List;
import java.util.stream.Stream;

/** Converts and compares the identities of groups. */
public final class Identities {
    private static final int FORMER_MAX = 16;

    private Identities() {}

    public static Identity encode(GroupIdentity identity) {
        return Identity.newBuilder()
                .setGroupId(identity.groupId())
                .setHistoryId(identity.historyId())
                .build();
    }

    public static GroupIdentity decode(Identity identity) {
        return new GroupIdentity(identity.getGroupId(), identity.getHistoryId());
    }

    public static boolean differ(Identity one, Identity other) {
        return decode(one).differsFrom(decode(other));
    }

    /** Returns whether the first one has all that the known one has. */
    public static boolean confirms(Identity seen, Identity known) {
        return decode(seen).confirms(decode(known));
    }

    /** Returns whether a restore or a recovery has begun this history, and no later one is known to have replaced it. */
    public static boolean isNewHistory(Identity seen, List<Identity> former) {
        return seen.getHistoryId() != 0 && former.stream().allMatch(old -> differ(old, seen));
    }

    public static List<Identity> plus(List<Identity> former, Identity replaced) {
        return Stream.concat(former.stream(), Stream.of(replaced))
                .skip(Math.max(0, former.size() + 1 - FORMER_MAX))
                .toList();
    }
}
