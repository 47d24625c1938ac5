// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import io.consenso.GroupPosition;
import io.consenso.Health;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.Status;
import io.consenso.engine.MembershipCodec;
import io.consenso.engine.Progress;
import io.consenso.runtime.proto.ChangeRequest;
import io.consenso.runtime.proto.ClientCommands;
import io.consenso.runtime.proto.ClientFailure;
import io.consenso.runtime.proto.ClientQuery;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.ClientRequest;
import io.consenso.runtime.proto.Location;
import io.consenso.runtime.proto.MemberReport;
import io.consenso.runtime.proto.OpenSession;
import io.consenso.runtime.proto.SnapshotChunk;
import io.consenso.runtime.proto.SnapshotRequest;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.Transport;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;

/** Answers the requests of remote clients for one replica. Runs on the threads of the transport and never blocks. */
final class ClientServer implements Transport.Receiver {
    /** A client repeats a request if the reply is lost. This many changes are then not executed again. */
    private static final int FINISHED_MAX = 1_024;

    private static final int ADMIN_CALLS_MAX = 1_024;

    private final Replica.Parts parts;
    private final Replica replica;
    private final ReplicaLoop<?> loop;
    private final RemoteSessions sessions;
    private final SnapshotServer snapshots;
    private final Map<Call, CompletableFuture<ClientReply>> calls = new ConcurrentHashMap<>();
    private final ArrayDeque<Call> finished = new ArrayDeque<>();
    private final CallLimit queries;

    /** Separate from the queries, so that an administrator can reach a replica on which many of them wait. */
    private final CallLimit adminCalls;

    private record Call(PeerId client, long id) {}

    ClientServer(
            Replica.Parts parts,
            Replica replica,
            ReplicaLoop<?> loop,
            RemoteSessions sessions,
            SnapshotServer snapshots) {
        this.parts = parts;
        this.replica = replica;
        this.loop = loop;
        this.sessions = sessions;
        this.snapshots = snapshots;
        ReplicaOptions options = parts.options();
        queries = new CallLimit(options.pendingCommandsMax(), options.pendingBytesMax());
        adminCalls = new CallLimit(ADMIN_CALLS_MAX, options.pendingBytesMax());
    }

    @Override
    public void onFrame(PeerId from, Bytes frame) {
        try {
            dispatch(from, ClientRequest.parseFrom(frame.asByteBuffer()));
        } catch (InvalidProtocolBufferException | MalformedFrameException e) {
            loop.droppedInvalid(from, e);
        }
    }

    @Override
    public void onDisconnect(PeerId peer) {
        sessions.disconnected(peer);
    }

    private void dispatch(PeerId from, ClientRequest request) throws MalformedFrameException {
        if (request.hasIdentity() && !serves(IdentityCodec.decode(request.getIdentity()), request)) {
            sessions.send(from, location().setId(request.getId()));
            return;
        }
        switch (request.getRequestCase()) {
            case LOCATE -> sessions.send(from, location().setId(request.getId()));
            case OPEN -> open(from, request);
            case COMMANDS -> order(from, request.getCommands());
            default -> call(new Call(from, request.getId()), request);
        }
    }

    /**
     * Returns whether a client of this history may make the request. A witness and a new member may not know the id of
     * the group. They execute only what concerns themselves.
     */
    private boolean serves(GroupIdentity client, ClientRequest request) {
        Optional<GroupIdentity> own = parts.identity().get();
        boolean isLocal = request.hasStatus() || (request.hasCheckpoint() && !request.getCheckpoint());
        return isLocal
                ? own.filter(client::differsFrom).isEmpty()
                : own.filter(known -> known.confirms(client)).isPresent();
    }

    private boolean leads() {
        return loop.progress().role() == Role.LEADER;
    }

    private boolean acceptsCommands() {
        return leads() && loop.spaceRefusal().isEmpty();
    }

    private ClientReply.Builder location() {
        Progress progress = loop.progress();
        Location.Builder location = Location.newBuilder()
                .setSelf(parts.self().value())
                .setLeads(progress.role() == Role.LEADER)
                .setEpoch(progress.epoch())
                .setNoSpace(loop.spaceRefusal().orElse(""))
                .setReady(replica.health().isReady())
                .setHasState(progress.role() != Role.WITNESS
                        && loop.fault().isEmpty()
                        && parts.identity().get().isPresent());
        for (PeerId member : progress.membership().members().keySet()) {
            parts.transport().addressOf(member).ifPresent(address -> location.putAddresses(member.value(), address));
        }
        return ClientReply.newBuilder().setLocation(location);
    }

    private void open(PeerId from, ClientRequest request) {
        if (!acceptsCommands()) {
            sessions.send(from, location().setId(request.getId()));
            return;
        }
        // Unknown fields could have any length.
        OpenSession open = request.getOpen().toBuilder()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .build();
        sessions.awaitOpening(from, request.getId(), open);
        loop.order(CommandBlock.open(open));
    }

    private void order(PeerId from, ClientCommands sent) throws MalformedFrameException {
        if (!acceptsCommands() || !sessions.isOwner(from, sent)) {
            sessions.askToReopen(from);
            return;
        }
        List<Bytes> commands =
                sent.getCommandsList().stream().map(ClientServer::bytes).toList();
        Bytes encoded = CommandBlock.Writer.encode(commands);
        ReplicaOptions options = parts.options();
        if (commands.stream().anyMatch(command -> command.length() > options.commandBytesMax())
                || (commands.size() > 1 && encoded.length() > options.batchBytesMax())) {
            throw new MalformedFrameException("the commands of a client are too long: " + encoded.length() + " bytes");
        }
        if (sent.getFloor() < 1
                || sent.getFloor() > sent.getFirstSequence()
                || sent.getFirstSequence() > Long.MAX_VALUE / 2) {
            throw new MalformedFrameException("the commands of a client have invalid sequence numbers");
        }
        loop.order(CommandBlock.of(
                sent.getSession(), sent.getFloor(), sent.getFirstSequence(), sent.getAttempt(), encoded));
    }

    /** Executes a request, unless it repeats one that is in progress or a recent change. */
    private void call(Call call, ClientRequest request) {
        CallLimit limit = request.hasQuery() ? queries : adminCalls;
        int bytes = request.getSerializedSize();
        if (!limit.tryAcquire(bytes)) {
            // The client repeats it.
            return;
        }
        CompletableFuture<ClientReply> result = new CompletableFuture<>();
        CompletableFuture<ClientReply> earlier = calls.putIfAbsent(call, result);
        if (earlier != null) {
            limit.release(bytes);
            if (earlier.isDone()) {
                sessions.send(call.client(), earlier.join().toBuilder());
            }
            return;
        }
        var unused = execute(call.client(), request)
                .exceptionally(failure -> failure(failure, request))
                .thenAccept(reply -> {
                    result.complete(reply.setId(call.id()).build());
                    limit.release(bytes);
                    finish(call, isChange(request) && parts.transport().mayAdminister(call.client()));
                    sessions.send(call.client(), reply);
                });
    }

    private synchronized void finish(Call call, boolean isKept) {
        if (!isKept) {
            calls.remove(call);
            return;
        }
        finished.add(call);
        if (finished.size() > FINISHED_MAX) {
            calls.remove(finished.remove());
        }
    }

    private static boolean isChange(ClientRequest request) {
        return request.hasChange() || request.hasTransferTo() || request.hasReplaceStorage();
    }

    private CompletableFuture<ClientReply.Builder> execute(PeerId client, ClientRequest request) {
        try {
            return switch (request.getRequestCase()) {
                case QUERY ->
                    replica.query(bytes(request.getQuery().getQuery()), mode(request.getQuery()))
                            .thenApply(this::value);
                case STATUS -> CompletableFuture.completedFuture(status());
                default -> administer(client, request);
            };
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(new ConsensusException.ChangeRefused(ForeignText.reason(e)));
        }
    }

    private CompletableFuture<ClientReply.Builder> administer(PeerId client, ClientRequest request) {
        if (!parts.transport().mayAdminister(client)) {
            throw new IllegalArgumentException("this client has no certificate of an administrator");
        }
        if (isChange(request) && !leads()) {
            return CompletableFuture.completedFuture(location());
        }
        return switch (request.getRequestCase()) {
            case CHANGE -> change(request.getChange()).thenApply(ClientServer::members);
            case REPLACE_STORAGE ->
                replica.replaceStorage(PeerId.of(request.getReplaceStorage())).thenApply(ClientServer::members);
            case TRANSFER_TO ->
                replica.transferLeadership(PeerId.of(request.getTransferTo()))
                        .thenApply(done -> ClientReply.newBuilder());
            case CHECKPOINT -> checkpoint(request.getCheckpoint());
            case READ_SNAPSHOT -> read(client, request.getReadSnapshot());
            default -> throw new IllegalArgumentException("this replica does not know the request; upgrade it");
        };
    }

    private static ReadMode mode(ClientQuery query) {
        return switch (query.getModeCase()) {
            case INDEX_MIN ->
                query.hasOfIndex()
                        ? ReadMode.atLeast(
                                new GroupPosition(IdentityCodec.decode(query.getOfIndex()), query.getIndexMin()))
                        : ReadMode.atLeast(query.getIndexMin());
            case AGE_NANOS_MAX -> ReadMode.notOlderThan(Duration.ofNanos(query.getAgeNanosMax()));
            case LEASE -> ReadMode.LEASE;
            case MODE_NOT_SET -> ReadMode.LINEARIZABLE;
        };
    }

    private CompletableFuture<Membership> change(ChangeRequest change) {
        Membership requested = MembershipCodec.decode(change.getMembership());
        return change.getForced() ? replica.forceMembership(requested) : replica.changeMembership(requested);
    }

    private CompletableFuture<ClientReply.Builder> checkpoint(boolean isLinearizable) {
        CompletableFuture<SnapshotMeta> taken = isLinearizable
                ? replica.query(Reads.BARRIER).thenCompose(passed -> replica.checkpoint())
                : replica.checkpoint();
        return taken.thenApply(meta -> ClientReply.newBuilder()
                .setChunk(SnapshotChunk.newBuilder().setIndex(meta.index()).setEpoch(meta.epoch())));
    }

    private CompletableFuture<ClientReply.Builder> read(PeerId client, SnapshotRequest request) {
        if (request.getOffset() < 0 || request.getBytesMax() < 0) {
            throw new IllegalArgumentException("the offset or the length is negative");
        }
        CompletableFuture<ClientReply.Builder> part = new CompletableFuture<>();
        snapshots.onRequest(
                client, request, (chunk, data) -> part.complete(value(data).setChunk(chunk)));
        return part;
    }

    private ClientReply.Builder status() {
        Status status = replica.status();
        Health health = replica.health();
        MemberReport.Builder report = MemberReport.newBuilder()
                .setSelf(parts.self().value())
                .setEngine(status.engine())
                .setRole(status.role().name())
                .setEpoch(status.epoch())
                .setCommitIndex(status.commitIndex())
                .setAppliedIndex(status.appliedIndex())
                .setSnapshotIndex(status.snapshotIndex())
                .setMembership(MembershipCodec.toByteString(status.membership()))
                .setLive(health.isLive());
        health.problem().ifPresent(report::setProblem);
        return ClientReply.newBuilder().setStatus(report);
    }

    private static ClientReply.Builder members(Membership members) {
        return ClientReply.newBuilder().setValue(MembershipCodec.toByteString(members));
    }

    private ClientReply.Builder value(Bytes value) {
        if (!sessions.fitsFrame(value)) {
            throw new ConsensusException.TooLarge("the answer has " + value.length() + " bytes, more than a frame");
        }
        return ClientReply.newBuilder().setValue(UnsafeByteOperations.unsafeWrap(value.asByteBuffer()));
    }

    private static Bytes bytes(ByteString bytes) {
        return Bytes.wrap(bytes.toByteArray());
    }

    private static ClientReply.Builder failure(Throwable thrown, ClientRequest request) {
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        String message = cause instanceof ConsensusException ? String.valueOf(cause.getMessage()) : ForeignText.line(cause.toString());
        return ClientReply.newBuilder()
                .setFailure(
                        ClientFailure.newBuilder().setKind(kind(cause, request)).setMessage(message));
    }

    private static ClientFailure.Kind kind(Throwable cause, ClientRequest request) {
        if (cause instanceof ConsensusException.ChangeRefused) {
            return ClientFailure.Kind.REFUSED;
        } else if (cause instanceof ConsensusException.TooLarge) {
            return ClientFailure.Kind.TOO_LARGE;
        } else if (!(cause instanceof ConsensusException) || cause instanceof ConsensusException.Rejected) {
            return ClientFailure.Kind.REJECTED;
        }
        // A replica that stops may have begun the change.
        boolean isUnknown = isChange(request) && !(cause instanceof ConsensusException.NotLeader);
        return isUnknown ? ClientFailure.Kind.OUTCOME_UNKNOWN : ClientFailure.Kind.UNAVAILABLE;
    }
}
