// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import io.consenso.GroupIdentity;
import io.consenso.runtime.proto.Identity;

/** Converts the identity of a group for entries, snapshots and the frames of clients. */
public final class IdentityCodec {
    private IdentityCodec() {}

    /** Returns the message for this identity. */
    public static Identity encode(GroupIdentity identity) {
        return Identity.newBuilder()
                .setGroupId(identity.groupId())
                .setHistoryId(identity.historyId())
                .build();
    }

    /** Returns the identity in this message. */
    public static GroupIdentity decode(Identity identity) {
        return new GroupIdentity(identity.getGroupId(), identity.getHistoryId());
    }
}
