// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.ForeignText;
import io.consenso.GroupAdmin;
import io.consenso.MappedFuture;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Version;
import io.consenso.engine.MembershipCodec;
import io.consenso.runtime.internal.erasure.GroupErasure;
import io.consenso.runtime.internal.feed.Place;
import io.consenso.runtime.internal.replica.RunningReplica;
import io.consenso.runtime.internal.wire.ClientFrame;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.proto.ChangeRequest;
import io.consenso.runtime.proto.ClientFailure;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.ClientRequest;
import io.consenso.runtime.proto.SkipEvent;
import io.consenso.spi.Surroundings;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The {@link GroupAdmin} of a member, which forwards each call to the leader. Get it from {@link Replica#admin}.
 *
 * <p>Calls fail with {@link ConsensusException.NotLeader} if no leader takes them within the request timeout, and at once if
 * another member leads and has a version of the library below 3.
 */
public final class ReplicaAdmin implements GroupAdmin {
    private final RunningReplica running;

    ReplicaAdmin(RunningReplica running) {
        this.running = running;
    }

    @Override
    public CompletableFuture<Membership> members() {
        return call(
                ClientFrame.newRequest().setStatus(true),
                reply -> MembershipCodec.decode(reply.getStatus().getMembership()));
    }

    @Override
    public CompletableFuture<Membership> changeMembership(Membership requested) {
        return change(requested, false);
    }

    @Override
    public CompletableFuture<Membership> forceMembership(Membership requested) {
        return change(requested, true);
    }

    @Override
    public CompletableFuture<Membership> replaceStorage(PeerId peer) {
        return call(ClientFrame.newRequest().setReplaceStorage(peer.value()), ReplicaAdmin::membersIn);
    }

    @Override
    public CompletableFuture<PeerId> transferLeadership(PeerId to) {
        return call(ClientFrame.newRequest().setTransferTo(to.value()), _ -> to);
    }

    @Override
    public CompletableFuture<Void> removeConsumer(String name) {
        return call(ClientFrame.newRequest().setRemoveConsumer(name), _ -> null);
    }

    @Override
    public CompletableFuture<Void> skipEvent(String consumer, EventPosition event) {
        Surroundings.requireStack();
        SkipEvent.Builder skip = SkipEvent.newBuilder().setConsumer(consumer).setNext(Place.encode(event));
        return call(ClientFrame.newRequest().setSkipEvent(skip), _ -> null);
    }

    @Override
    public CompletableFuture<Version> raiseVersion() {
        return call(ClientFrame.newRequest().setRaiseVersion(true), reply -> EntryCodec.fromProto(reply.getVersion()));
    }

    @Override
    public CompletableFuture<Long> eraseDeleted() {
        return GroupErasure.run(
                this, (member, request) -> call(request.setForwardTo(member.value()), ClientReply.Builder::build));
    }

    private CompletableFuture<Membership> change(Membership requested, boolean isForced) {
        Surroundings.requireStack();
        ChangeRequest.Builder change = ChangeRequest.newBuilder()
                .setMembership(MembershipCodec.toByteString(requested))
                .setForced(isForced);
        return call(ClientFrame.newRequest().setChange(change), ReplicaAdmin::membersIn);
    }

    private static Membership membersIn(ClientReply.Builder reply) {
        return MembershipCodec.decode(reply.getValue());
    }

    private <T> CompletableFuture<T> call(ClientRequest.Builder request, Function<ClientReply.Builder, T> decode) {
        return MappedFuture.of(running.onLeader(request.build()), reply -> {
            if (reply.hasFailure()) {
                throw exception(reply.getFailure());
            }
            return decode.apply(reply);
        });
    }

    private ConsensusException exception(ClientFailure failure) {
        String message = ForeignText.line(failure.getMessage());
        return switch (failure.getKind()) {
            case UNAVAILABLE ->
                new ConsensusException.NotLeader(message, running.status().leader());
            case REFUSED, TOO_LARGE -> ClientFrame.refusal(failure);
            case OUTCOME_UNKNOWN, REJECTED, UNRECOGNIZED -> new ConsensusException.OutcomeUnknown(message);
        };
    }
}
