// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.PeerId;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.RefusedCommands;

/**
 * Makes sure that a command which the leader has refused to a remote client is never applied, although frames can be repeated.
 * Loop lane only.
 *
 * <p>The client gets the token when it opens its session, and sends it with all commands. A frame with this token passes only
 * this fence, which lets each sequence number be either logged or refused. So the client trusts a refusal if it has never sent
 * the command with another token.
 */
public final class RefusalFence {
    final long token;
    private final PeerId client;
    private final RemoteSessions sessions;
    private long loggedEnd;
    private RefusedCommands last = RefusedCommands.getDefaultInstance();

    RefusalFence(long token, PeerId client, RemoteSessions sessions) {
        this.token = token;
        this.client = client;
        this.sessions = sessions;
    }

    /** Returns the first sequence number that may still be logged. */
    public long floor() {
        return last.getEndSequence();
    }

    public void logged(long end) {
        loggedEnd = Math.max(loggedEnd, end);
    }

    /** Refuses the commands below this sequence number that are not logged. */
    public void refuse(long end, String reason) {
        if (end > Math.max(loggedEnd, floor())) {
            last = RefusedCommands.newBuilder()
                    .setToken(token)
                    .setFirstSequence(loggedEnd)
                    .setEndSequence(end)
                    .setReason(reason)
                    .build();
            tell();
        }
    }

    /** Sends the last refusal to the client. */
    public void tell() {
        sessions.send(client, ClientReply.newBuilder().setRefused(last));
    }
}
