// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides whether a {@link RemoteState} repeats a query that the state machine has rejected. The query passes through code of
 * the application, whose fault may pass. It counts as lasting when all queries have been rejected for the timeout of a
 * request, because the replies of commands wait meanwhile. A group that has never answered probably runs another state
 * machine, so that fault counts at once. Not thread-safe.
 */
final class RejectedPolls {
    private static final Logger LOG = ForeignText.logger(Coordination.class);

    private final long timeoutNanos;
    private boolean hasAnswered;
    private OptionalLong sinceNanos = OptionalLong.empty();
    private OptionalLong loggedAtNanos = OptionalLong.empty();

    RejectedPolls(Duration timeout) {
        timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
    }

    /** Notes how a query has ended. Returns whether it was rejected and should be repeated. */
    boolean shouldRepeat(@Nullable Throwable failure, long nowNanos) {
        hasAnswered |= failure == null;
        if (!hasAnswered || !(failure instanceof ConsensusException.Rejected)) {
            sinceNanos = OptionalLong.empty();
            return false;
        }
        long since = sinceNanos.orElse(nowNanos);
        sinceNanos = OptionalLong.of(since);
        if (nowNanos - since >= timeoutNanos) {
            return false;
        }
        if (loggedAtNanos.isEmpty() || nowNanos - loggedAtNanos.getAsLong() >= timeoutNanos) {
            loggedAtNanos = OptionalLong.of(nowNanos);
            LOG.warn(
                    "The state machine has rejected the query that renews the lease. This Coordination repeats it, and ends"
                            + " if that fails for {} ms. Cause: {}",
                    TimeUnit.NANOSECONDS.toMillis(timeoutNanos),
                    ForeignText.reason(failure));
        }
        return true;
    }
}
