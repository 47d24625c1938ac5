// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.remote;

import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.LearnerLag;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.Status;
import io.consenso.Version;
import io.consenso.engine.MembershipCodec;
import io.consenso.runtime.internal.core.request.Read;
import io.consenso.runtime.internal.core.request.Reads;
import io.consenso.runtime.internal.feed.Place;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.ClientFrame;
import io.consenso.runtime.internal.wire.DivergenceCodec;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.MigrationCodec;
import io.consenso.runtime.proto.ChangeRequest;
import io.consenso.runtime.proto.CheckReply;
import io.consenso.runtime.proto.ClientFailure;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.ClientRequest;
import io.consenso.runtime.proto.MemberReport;
import io.consenso.runtime.proto.SnapshotChunk;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Executes administrative requests on this replica. The caller has checked the right of the sender. Thread-safe. */
record AdminCalls(ReplicaContext context, ServedReplica replica) {
    /** Returns the reply, which may describe a failure. The future does not fail. */
    CompletableFuture<ClientReply.Builder> execute(ClientRequest request) {
        try {
            return begin(request).exceptionally(thrown -> failure(thrown, request));
        } catch (ConsensusException.ChangeRefused e) {
            return CompletableFuture.completedFuture(failure(e, request));
        } catch (RuntimeException e) {
            return CompletableFuture.completedFuture(
                    failure(new ConsensusException.ChangeRefused(ForeignText.reason(e)), request));
        }
    }

    private CompletableFuture<ClientReply.Builder> begin(ClientRequest request) {
        return switch (request.getRequestCase()) {
            case STATUS -> CompletableFuture.completedFuture(status());
            case CHANGE -> change(request.getChange()).thenApply(AdminCalls::members);
            case REPLACE_STORAGE ->
                replica.replaceStorage(PeerId.of(request.getReplaceStorage())).thenApply(AdminCalls::members);
            case TRANSFER_TO ->
                replica.transferLeadership(PeerId.of(request.getTransferTo())).thenApply(_ -> ClientReply.newBuilder());
            case REMOVE_CONSUMER ->
                replica.removeConsumer(request.getRemoveConsumer()).thenApply(_ -> ClientReply.newBuilder());
            case SKIP_EVENT ->
                replica.skipEvent(
                                request.getSkipEvent().getConsumer(),
                                Place.decode(request.getSkipEvent().getNext()))
                        .thenApply(_ -> ClientReply.newBuilder());
            case RAISE_VERSION ->
                replica.raiseVersion()
                        .thenApply(raised -> ClientReply.newBuilder().setVersion(EntryCodec.toProto(raised)));
            case CHECKPOINT -> checkpoint(request.getCheckpoint());
            case ERASE ->
                replica.erase(request.getErase())
                        .thenApply(reply -> ClientReply.newBuilder().setErase(reply));
            case CHECK ->
                replica.check()
                        .thenApply(index -> ClientReply.newBuilder()
                                .setCheck(CheckReply.newBuilder().setIndex(index)));
            case CHECKED ->
                CompletableFuture.completedFuture(
                        ClientReply.newBuilder().setCheck(replica.checked(request.getChecked())));
            case LOCATE, OPEN, COMMANDS, QUERY, READ_SNAPSHOT, FEED, GROUPS_AFTER, INSPECT, REQUEST_NOT_SET ->
                throw new IllegalArgumentException("this replica does not know the request; upgrade it");
        };
    }

    private CompletableFuture<Membership> change(ChangeRequest change) {
        Membership requested = MembershipCodec.decode(change.getMembership());
        return replica.changeMembership(requested, change.getForced());
    }

    private CompletableFuture<ClientReply.Builder> checkpoint(boolean isLinearizable) {
        // Only a backup asks for a linearizable one.
        Optional<String> difference = replica.difference().filter(_ -> isLinearizable);
        if (difference.isPresent()) {
            return CompletableFuture.failedFuture(
                    new ConsensusException.NotSupported(context.self() + " gives no backup: " + difference.get()));
        }
        CompletableFuture<SnapshotMeta> taken = isLinearizable
                ? replica.query(Reads.BARRIER, ReadMode.LINEARIZABLE, null).thenCompose(_ -> replica.checkpoint())
                : replica.checkpoint();
        return taken.thenApply(meta -> ClientReply.newBuilder()
                .setChunk(SnapshotChunk.newBuilder().setIndex(meta.index()).setEpoch(meta.epoch())));
    }

    private ClientReply.Builder status() {
        Status status = replica.status();
        MemberReport.Builder report = MemberReport.newBuilder()
                .setSelf(context.self().value())
                .setEngine(status.engine())
                .setRole(status.role().name())
                .setEpoch(status.epoch())
                .setCommitIndex(status.commitIndex())
                .setAppliedIndex(status.appliedIndex())
                .setSnapshotIndex(status.snapshotIndex())
                .setMembership(MembershipCodec.toByteString(status.membership()))
                .addAllConsumers(replica.consumers())
                .setBuild(EntryCodec.toProto(new Version(
                        context.options().libraryVersion(), context.options().version())));
        if (status.role() != Role.WITNESS) {
            report.setVersion(EntryCodec.toProto(status.version()));
        }
        replica.describeHealth(report);
        replica.toleratedFailures().ifPresent(report::setToleratedFailures);
        for (LearnerLag lag : replica.learnerLags()) {
            report.addLearnersBuilder()
                    .setId(lag.id().value())
                    .setEntries(lag.entries())
                    .setAgeNanos(lag.age().toNanos());
        }
        replica.migration().map(MigrationCodec::encode).ifPresent(report::setMigration);
        report.addAllOverruledReplies(replica.overruledReplies());
        replica.divergences().forEach(divergence -> report.addDivergences(DivergenceCodec.encode(divergence)));
        return ClientReply.newBuilder().setStatus(report);
    }

    private static ClientReply.Builder members(Membership members) {
        return ClientReply.newBuilder().setValue(MembershipCodec.toByteString(members));
    }

    /** Returns the reply that describes the failure of any request. */
    static ClientReply.Builder failure(Throwable thrown, ClientRequest request) {
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (cause instanceof AnswerBackpressure.Refused refused) {
            return RemoteCalls.refusal(refused.isOverloaded());
        } else if (cause instanceof Read.Shed) {
            ClientReply.Builder refusal = RemoteCalls.refusal(true);
            refusal.getFailureBuilder().setMessage(String.valueOf(cause.getMessage()));
            return refusal;
        }
        String message = cause instanceof ConsensusException
                ? String.valueOf(cause.getMessage())
                : ForeignText.line(cause.toString());
        ClientFailure.Builder failure = ClientFailure.newBuilder()
                .setKind(kind(cause, request))
                .setBusy(request.hasQuery() && cause instanceof ConsensusException.Overloaded)
                .setOutOfMemory(cause instanceof ConsensusException.Halted && ReplicaContext.isOutOfMemory(cause))
                .setMessage(message);
        if (request.hasRemoveConsumer() && cause instanceof ConsensusException.ChangeRefused refused) {
            failure.setNotFound(refused.isNotFound());
        }
        return ClientReply.newBuilder().setFailure(failure);
    }

    private static ClientFailure.Kind kind(Throwable cause, ClientRequest request) {
        if (!(cause instanceof ConsensusException known)) {
            return ClientFailure.Kind.REJECTED;
        }
        return switch (known) {
            case ConsensusException.ChangeRefused _, ConsensusException.NotSupported _ -> ClientFailure.Kind.REFUSED;
            case ConsensusException.TooLarge _ -> ClientFailure.Kind.TOO_LARGE;
            case ConsensusException.Rejected _ -> ClientFailure.Kind.REJECTED;
            case ConsensusException.NotLeader _ -> ClientFailure.Kind.UNAVAILABLE;
            // A replica that stops may have begun the change.
            case ConsensusException.Halted _,
                    ConsensusException.OutcomeUnknown _,
                    ConsensusException.Overloaded _,
                    ConsensusException.NoSpace _ ->
                ClientFrame.isChange(request) ? ClientFailure.Kind.OUTCOME_UNKNOWN : ClientFailure.Kind.UNAVAILABLE;
        };
    }
}
