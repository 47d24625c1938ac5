// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.bootstrap;

import io.consenso.PeerId;
import io.consenso.runtime.internal.core.log.FoundingRecord;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.Introduction;
import io.consenso.spi.MalformedFrameException;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A received frame of the handshake, with its sender: a hello, an answer or a refusal.
 *
 * @param record the founding record of the sender; empty if the sender {@linkplain #lacksRecord has sent none}
 */
public record Hello(
        PeerId from,
        long storageId,
        Envelope.Kind kind,
        Introduction header,
        FoundingRecord record,
        Set<PeerId> formWithout) {
    public static Hello parse(PeerId from, Envelope envelope) throws MalformedFrameException {
        Introduction header =
                Headers.parse(envelope.content(), Introduction.parser()).header();
        try {
            return new Hello(
                    from,
                    envelope.storageId(),
                    envelope.kind(),
                    header,
                    FoundingRecord.of(
                            header.getRecord().getStoragesList(),
                            header.getRecord().getStage()),
                    header.getFormWithoutList().stream().map(PeerId::of).collect(Collectors.toSet()));
        } catch (IllegalArgumentException e) {
            throw new MalformedFrameException("an introduction has an invalid peer id: " + e.getMessage());
        }
    }

    /** Returns whether the sender has entered a group. That does not mean that its storage counts for quorums there. */
    public boolean isOfMember() {
        return header.getMember();
    }

    /** Returns whether the hello has no founding record, like the question of {@code recover} whether any member runs. */
    boolean lacksRecord() {
        return !header.hasRecord();
    }

    /** Returns whether this is a reply. Only a reply is sent after its sender has stored all that it says. */
    public boolean isAnswer() {
        return kind == Envelope.Kind.HELLO_CONFIRMED;
    }

    boolean isInvitation() {
        return kind == Envelope.Kind.HELLO && isOfMember() && number() != 0;
    }

    /** Returns whether this report of another group names the peer as one of its present members. */
    boolean lists(PeerId peer) {
        return header.getVotersList().contains(peer.value())
                || header.getNonVotersList().contains(peer.value());
    }

    /** Returns the random number that matches an answer with its hello. */
    public long number() {
        return header.getInvitation();
    }
}
