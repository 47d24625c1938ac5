// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

/** What a replica says about itself in each frame of its engine. The other three bits of the byte hold the slowdown. */
public enum PeerFlag {
    /** The sender has too little space. */
    LOW_SPACE(1),

    /** From a leader: too few voters have space. From a follower: its reserve is released, so migrations must wait. */
    REFUSING(2),

    /** The sender knows no leader, has not caught up after a start or a snapshot, may have diverged, or cannot serve. */
    UNFIT(4),

    /** The sender lets the version rise only at the request of the operator. */
    MANUAL(8),

    /** The sender hangs or is suspended. */
    CANNOT_SERVE(0x80);

    private final int bit;

    PeerFlag(int bit) {
        this.bit = bit;
    }

    public int bitIf(boolean isSet) {
        return isSet ? bit : 0;
    }

    public boolean isIn(int flags) {
        return (flags & bit) != 0;
    }
}
