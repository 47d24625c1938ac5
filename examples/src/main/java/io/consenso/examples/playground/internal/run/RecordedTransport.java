// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.run;

import io.consenso.PeerId;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Records each sent message. It can stop after a number of messages, as if the process had crashed in the middle of a
 * multicast.
 */
final class RecordedTransport extends ForwardingTransport {
    private final PeerId self;
    private final Journal journal;
    private final AtomicLong remaining;
    private final Runnable onLast;

    RecordedTransport(Transport inner, PeerId self, Journal journal, long messagesMax, Runnable onLast) {
        super(inner);
        this.self = self;
        this.journal = journal;
        this.remaining = new AtomicLong(messagesMax);
        this.onLast = onLast;
    }

    @Override
    public PeerId self() {
        return self;
    }

    @Override
    public void send(String group, PeerId to, Frame frame) {
        if (remaining.get() <= 0) {
            return;
        }
        boolean counts = journal.sent(self, to, frame.toBytes());
        super.send(group, to, frame);
        if (counts && remaining.decrementAndGet() == 0) {
            onLast.run();
        }
    }

    /** Drops all further messages. */
    void mute() {
        remaining.set(0);
    }
}
