// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.ConsensusException;
import io.consenso.Version;
import io.consenso.runtime.internal.node.Backoff;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.ClientRequest;
import java.util.OptionalLong;

/**
 * Finds out whether the group has the version that a command needs. The client decides this before it sends the command,
 * because the request carries no version.
 *
 * <p>The version never falls, so any report of the leader can allow a command. Only the answer to a question that was sent
 * after the submission can refuse it. Ask only while the session is open: the leader has then applied all entries of
 * earlier leaders. Client lane only.
 */
final class VersionCheck {
    private final Routes routes;
    private final Backoff repetition = Backoff.ofRequest();

    /** The id of the open question. */
    private OptionalLong question = OptionalLong.empty();

    // Each counts the commands that were submitted: so far, before the open question, and before the answered one.
    private long submitted;
    private long asked;
    private long answered;

    VersionCheck(Routes routes) {
        this.routes = routes;
    }

    /** Returns the number of a new command, for {@link #isAnswered}. */
    long nextNumber() {
        return ++submitted;
    }

    boolean allows(int version) {
        return version <= Version.FIRST.application() || version <= routes.leaderVersion();
    }

    /** Returns whether the leader has reported its version since the submission of this command. */
    boolean isAnswered(long number) {
        return number <= answered;
    }

    ConsensusException refusal(int version) {
        return new ConsensusException.NotSupported("the command needs version " + version
                + " on all members, but the group has version " + routes.leaderVersion());
    }

    /** Asks the leader, or repeats the open question if that is due. */
    void ask(long nowNanos) {
        if (question.isEmpty()) {
            question = OptionalLong.of(routes.nextId());
            asked = submitted;
            repetition.restart(nowNanos);
        } else if (repetition.tryNow(nowNanos)) {
            routes.search(nowNanos);
        } else {
            return;
        }
        routes.send(
                routes.leader().orElseThrow(),
                ClientRequest.newBuilder().setId(question.getAsLong()).setLocate(true));
    }

    /** Takes any reply of the leader. */
    void receive(ClientReply reply) {
        if (reply.hasLocation() && question.equals(OptionalLong.of(reply.getId()))) {
            answered = asked;
            question = OptionalLong.empty();
        }
    }

    /** Forgets the question and the answer, which may be those of another leader. */
    void reset() {
        question = OptionalLong.empty();
        answered = 0;
    }
}
