// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import io.consenso.ConsensusException;

/** What the replica, the remote client and the coordination service share to limit the replies that wait for callbacks. */
public final class WaitingReplies {
    /** A reply up to this size need not be counted. It takes about as much memory as its request. */
    public static final int SMALL_BYTES = 256;

    public static final String REMEDY = "move their work to an executor of your own";

    private WaitingReplies() {}

    /** Returns the failure that takes the place of a reply for which there is no room. */
    public static ConsensusException dropped(boolean isCommand, String reason) {
        return isCommand
                ? new ConsensusException.OutcomeUnknown("applied, but its reply was dropped: " + reason)
                : new ConsensusException.Overloaded(reason);
    }
}
