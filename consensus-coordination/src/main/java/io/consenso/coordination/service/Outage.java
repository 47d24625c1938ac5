// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.ForeignText;
import io.consenso.internal.advice.WaitLog;
import io.consenso.internal.advice.WaitLog.Advice;
import io.consenso.spi.Host;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;

/**
 * Reports once that the commands of a client have failed for a lease. The client repeats them, so its waiting callers and
 * candidates see no failure. Written on the client's lane, read by any thread.
 */
final class Outage {
    private static final Logger LOG = ForeignText.logger(Coordination.class);

    private final Host host;
    private final long leaseNanos;
    private final WaitLog waits = new WaitLog(LOG, "coordination");
    private boolean hasAnswered;
    private OptionalLong sinceNanos = OptionalLong.empty();
    private volatile Optional<String> problem = Optional.empty();

    Outage(Host host, long leaseNanos) {
        this.host = host;
        this.leaseNanos = leaseNanos;
    }

    /** Returns the cause while the outage lasts. */
    Optional<String> problem() {
        return problem;
    }

    void failed(Throwable cause, long sentNanos) {
        if (!CoordinationClient.isTemporary(cause)) {
            return;
        }
        long since = sinceNanos.orElse(sentNanos);
        sinceNanos = OptionalLong.of(since);
        if (problem.isEmpty() && host.nanoTime() - since >= leaseNanos) {
            String text = "no lock or role can be granted until a majority of the group answers: "
                    + ForeignText.reason(cause);
            problem = Optional.of(text);
        }
        // Before the first answer, the other members may still be starting.
        waits.update(problem.map(text -> hasAnswered ? Advice.fault(text) : Advice.expected(text)), host.nanoTime());
    }

    void answered() {
        hasAnswered = true;
        sinceNanos = OptionalLong.empty();
        if (problem.isPresent()) {
            problem = Optional.empty();
            waits.update(Optional.empty(), host.nanoTime());
        }
    }
}
