// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.bootstrap;

import io.consenso.PeerId;
import io.consenso.runtime.internal.core.log.FoundingRecord;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.Introduction;
import io.consenso.spi.MalformedFrameException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * An introduction that this replica has received, with its sender.
 *
 * @param record that of the sender; empty if it is an {@linkplain #isOfOldBuild old build}
 * @param forwardedFor the voter whose wish for a replacement the sender passes on
 */
public record Hello(
        PeerId from,
        long storageId,
        Envelope.Kind kind,
        Introduction said,
        FoundingRecord record,
        Set<PeerId> formWithout,
        Optional<PeerId> forwardedFor) {
    public static Hello parse(PeerId from, Envelope envelope) throws MalformedFrameException {
        Introduction said =
                Headers.parse(envelope.content(), Introduction.parser()).header();
        try {
            return new Hello(
                    from,
                    envelope.storageId(),
                    envelope.kind(),
                    said,
                    FoundingRecord.of(
                            said.getRecord().getStoragesList(), said.getRecord().getStage()),
                    said.getFormWithoutList().stream().map(PeerId::of).collect(Collectors.toSet()),
                    Optional.of(said.getWishOf())
                            .filter(name -> !name.isEmpty())
                            .map(PeerId::of));
        } catch (IllegalArgumentException e) {
            throw new MalformedFrameException("an introduction has an invalid peer id: " + e.getMessage());
        }
    }

    /** Returns whether the sender has entered a group. That does not mean that it counts there. */
    public boolean isOfMember() {
        return said.getMember();
    }

    /** Returns whether the sender runs 0.2 or 0.3, which tell no record. */
    boolean isOfOldBuild() {
        return !said.hasRecord();
    }

    /** Returns whether this is a reply. Only a reply is sure to be durable at its sender. */
    public boolean isAnswer() {
        return kind == Envelope.Kind.HELLO_CONFIRMED;
    }

    boolean isInvitation() {
        return kind == Envelope.Kind.HELLO && isOfMember() && number() != 0;
    }

    /** Returns whether this report of another group names the peer as one of its present members. */
    boolean lists(PeerId peer) {
        return said.getVotersList().contains(peer.value())
                || said.getNonVotersList().contains(peer.value());
    }

    /** Returns the number that the asker has chosen. */
    public long number() {
        return said.getInvitation();
    }

    /** Returns whether the sender was started with {@code replaceLostStorage}, and does not count. */
    public boolean asksForReplacement() {
        return said.getReplaces() || (kind == Envelope.Kind.STORAGE_REPLACED && !isOfMember());
    }
}
