// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot.internal.shutdown;

import io.consenso.PeerId;
import io.consenso.autopilot.WantedMembers;
import java.io.IOException;
import java.util.Map;

/** Remembers whether the last list lacked this member. Only then may its shutdown take the time of a drain. */
public final class WatchedMembers implements WantedMembers {
    private final WantedMembers source;
    private final PeerId self;
    private volatile boolean isUnwanted;

    public WatchedMembers(WantedMembers source, PeerId self) {
        this.source = source;
        this.self = self;
    }

    @Override
    public Map<PeerId, String> read() throws IOException {
        Map<PeerId, String> members = source.read();
        if (!members.isEmpty()) {
            isUnwanted = !members.containsKey(self);
        }
        return members;
    }

    public boolean isUnwanted() {
        return isUnwanted;
    }
}
