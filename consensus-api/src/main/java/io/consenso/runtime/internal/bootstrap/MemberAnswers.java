// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.bootstrap;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.Introduction;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.Transport;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Collects which members answer a {@code SurvivingReplica}. Thread-safe. */
public final class MemberAnswers implements Transport.Receiver {
    private final Set<PeerId> running = new TreeSet<>();
    private final Set<PeerId> heard = new TreeSet<>();
    private final PeerId self;
    private final long membershipIndex;
    private Optional<String> refusal = Optional.empty();

    /**
     * @param membershipIndex the index of the newest members that this replica knows
     */
    public MemberAnswers(PeerId self, long membershipIndex) {
        this.self = self;
        this.membershipIndex = membershipIndex;
    }

    @Override
    public synchronized void onFrame(PeerId from, Bytes frame) {
        heard.add(from);
        try {
            Envelope envelope = Envelope.parse(frame);
            switch (envelope.kind()) {
                case HELLO, HELLO_CONFIRMED, CONFIG_MISMATCH -> onHello(from, envelope);
                default -> running.add(from);
            }
        } catch (MalformedFrameException _) {
            // The peer runs, whatever it wanted to say.
            running.add(from);
        }
    }

    private void onHello(PeerId from, Envelope envelope) throws MalformedFrameException {
        Introduction introduction =
                Headers.parse(envelope.content(), Introduction.parser()).header();
        if (introduction.getMember()) {
            running.add(from);
            if (envelope.kind() == Envelope.Kind.CONFIG_MISMATCH) {
                refusal = Optional.of(from + " belongs to the group " + GroupSetup.describe(introduction.getGroup())
                        + ". Check that address. If that group is the right one, move the data of " + self
                        + " aside, start it with an empty storage and join, and add it there");
            } else if (introduction.getMembershipIndex() > membershipIndex) {
                refusal = Optional.of(from + " knows newer members of the group, which may be well without " + self
                        + ". If it is not, stop all replicas and check each of them");
            }
        }
    }

    public synchronized Set<PeerId> running() {
        return new TreeSet<>(running);
    }

    /** Returns all senders, also those that are no member any more or have lost their storage. */
    public synchronized Set<PeerId> heard() {
        return new TreeSet<>(heard);
    }

    public synchronized void addRunning(Set<PeerId> peers) {
        running.addAll(peers);
    }

    public synchronized Optional<String> refusal() {
        return refusal;
    }
}
