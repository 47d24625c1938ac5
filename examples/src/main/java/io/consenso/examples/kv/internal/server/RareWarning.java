// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import io.consenso.ForeignText;
import io.netty.channel.Channel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/** A warning about a client. It is logged at most once a minute, so that clients cannot fill the disk. */
final class RareWarning {
    static final RareWarning HTTP = closing("it speaks HTTP; a web page may be trying to send commands");
    static final RareWarning STALLED = closing("it is too slow, and other clients need its memory");
    static final RareWarning TOO_MANY = closing("the node has as many clients as 'maxclients' allows");
    static final RareWarning NO_PASSWORD =
            new RareWarning("serving", "it has sent no password, which --resp-insecure allows");

    private static final Logger LOG = ForeignText.logger(RareWarning.class);
    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String action;
    private final String reason;
    private final AtomicLong nextNanos = new AtomicLong(System.nanoTime());

    private RareWarning(String action, String reason) {
        this.action = action;
        this.reason = reason;
    }

    private static RareWarning closing(String reason) {
        return new RareWarning("closing", reason);
    }

    void log(Channel client) {
        long now = System.nanoTime();
        long next = nextNanos.get();
        if (now - next >= 0 && nextNanos.compareAndSet(next, now + PAUSE_NANOS)) {
            LOG.warn("{} the connection of {}: {}", action, client.remoteAddress(), reason);
        }
    }
}
