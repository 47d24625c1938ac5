// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.remote;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.node.MemberChannel;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.proto.ClientFailure;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.MemberCall;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Executes the calls that other members forward. It trusts a member to have checked the right of a remote client, as it
 * trusts it with the log. Lane of the {@link MemberCalls} only.
 */
final class IncomingCalls {
    private final ReplicaContext context;
    private final MemberChannel channel;
    private final AdminCalls admin;
    private final Supplier<Progress> progress;
    private final RequestDeduplicator deduplicator = new RequestDeduplicator();

    IncomingCalls(ReplicaContext context, MemberChannel channel, AdminCalls admin, Supplier<Progress> progress) {
        this.context = context;
        this.channel = channel;
        this.admin = admin;
        this.progress = progress;
    }

    void receive(PeerId from, MemberCall call) {
        if (call.getTicket() != 0) {
            redeem(from, call);
        } else if (!accepts(from, call)) {
            // The caller tries again, perhaps at another leader.
            return;
        } else if (call.getRequest().hasStatus()) {
            var _ = execute(from, call);
        } else {
            long ticket = channel.newNumber();
            deduplicator.issue(ticket, from);
            channel.send(from, answerTo(call).setTicket(ticket));
        }
    }

    private boolean accepts(PeerId from, MemberCall call) {
        Progress now = progress.get();
        boolean isForeign = call.hasIdentity()
                && context.identity()
                        .get()
                        .filter(IdentityCodec.decode(call.getIdentity())::differsFrom)
                        .isPresent();
        return now.membership().contains(from) && !isForeign && (!call.getForLeader() || now.role() == Role.LEADER);
    }

    private void redeem(PeerId from, MemberCall call) {
        Optional<CompletableFuture<ClientReply>> reply =
                deduplicator.redeem(call.getTicket(), from, () -> execute(from, call));
        MemberCall.Builder answer = answerTo(call);
        if (reply.isEmpty()) {
            answer.setReply(ClientReply.newBuilder()
                    .setFailure(ClientFailure.newBuilder()
                            .setKind(ClientFailure.Kind.OUTCOME_UNKNOWN)
                            .setMessage(context.self()
                                    + " has restarted or is overloaded; look at the state of the group")));
        } else if (reply.get().isDone()) {
            answer.setReply(reply.get().join());
        }
        channel.send(from, answer);
    }

    private CompletableFuture<ClientReply> execute(PeerId from, MemberCall call) {
        return admin.execute(call.getRequest()).thenApply(reply -> {
            channel.send(from, answerTo(call).setReply(reply));
            return reply.build();
        });
    }

    private static MemberCall.Builder answerTo(MemberCall call) {
        return MemberCall.newBuilder().setId(call.getId()).setTicket(call.getTicket());
    }
}
