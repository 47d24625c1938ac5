// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import io.consenso.ConsensusException;
import io.consenso.ConsensusException.ChangeRefused;
import io.consenso.ConsensusException.Halted;
import io.consenso.ConsensusException.NoSpace;
import io.consenso.ConsensusException.NotLeader;
import io.consenso.ConsensusException.NotSupported;
import io.consenso.ConsensusException.OutcomeUnknown;
import io.consenso.ConsensusException.Overloaded;
import io.consenso.ConsensusException.Rejected;
import io.consenso.ConsensusException.TooLarge;
import io.consenso.ForeignText;
import io.consenso.examples.kv.internal.store.Reply;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;

/**
 * Converts exceptions to Redis errors. After CLUSTERDOWN and TRYAGAIN, the command was not applied. After UNKNOWN, it
 * may have been applied, or may still be.
 */
final class Failures {
    private static final Logger LOG = ForeignText.logger(Failures.class);

    private Failures() {}

    /** Returns the error for a read. It is never UNKNOWN, because a read changes nothing. */
    static Reply reply(Throwable failure, boolean isRead) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (!(cause instanceof ConsensusException consensus)) {
            LOG.error("a request failed in a way it should not", cause);
            return Reply.foreignError(isRead ? "ERR" : "UNKNOWN", "internal error, see the server's log: " + cause);
        }
        return Reply.foreignError(prefix(consensus, isRead), String.valueOf(consensus.getMessage()));
    }

    private static String prefix(ConsensusException failure, boolean isRead) {
        return switch (failure) {
            case Overloaded _, NoSpace _ -> "TRYAGAIN";
            case TooLarge _, Rejected _, NotSupported _, ChangeRefused _ -> "ERR";
            case NotLeader _, Halted _, OutcomeUnknown _ ->
                failure.mayBeApplied() && !isRead ? "UNKNOWN" : "CLUSTERDOWN";
        };
    }
}
