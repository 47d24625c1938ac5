// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import com.google.protobuf.ByteString;
import io.consenso.Bytes;
import io.consenso.Divergence;
import io.consenso.EventPosition;
import io.consenso.ForeignText;
import io.consenso.GroupAdmin;
import io.consenso.GroupIdentity;
import io.consenso.MappedFuture;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.RequestFuture;
import io.consenso.Version;
import io.consenso.engine.MembershipCodec;
import io.consenso.runtime.Backup;
import io.consenso.runtime.BackupWriter;
import io.consenso.runtime.internal.erasure.GroupErasure;
import io.consenso.runtime.internal.feed.Place;
import io.consenso.runtime.internal.wire.ClientFrame;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.proto.ChangeRequest;
import io.consenso.runtime.proto.CheckReply;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.ClientRequest;
import io.consenso.runtime.proto.InspectRequest;
import io.consenso.runtime.proto.MemberReport;
import io.consenso.runtime.proto.SkipEvent;
import io.consenso.runtime.proto.SnapshotChunk;
import io.consenso.runtime.proto.SnapshotRequest;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The {@link GroupAdmin} of another process, which also inspects the members and takes backups. Get it from {@link
 * Client#admin}. Changes may take up to ten minutes while the leader confirms that it works on them. With TLS, all
 * operations except those that read the status need the certificate of an administrator.
 *
 * <p>It is enough to reach one member. After half a second, that one forwards the calls for the leader and for the other
 * members. Thread-safe.
 */
public final class Admin implements GroupAdmin {
    private static final int CHUNK_BYTES_MIN = 16 << 10;
    private static final int CHUNK_BYTES_FIRST = 128 << 10;
    private static final int CHUNK_BYTES_MAX = 1 << 20;
    private static final FallbackTarget ANY_PROCESS = new FallbackTarget(Routes::any, Routes::first, Optional.empty());

    /** Any replica can wait until it has all acknowledged commands. */
    private static final FallbackTarget LEADER_OR_READY =
            new FallbackTarget(Routes::leader, Routes::ready, Optional.empty());

    private final Client client;
    private final Duration timeout;

    Admin(Client client, Duration timeout) {
        this.client = client;
        this.timeout = timeout;
    }

    /**
     * Returns the state of the leader, or of another member while the client reaches no leader. If no member answers, returns
     * that of a replica that waits to become one.
     */
    public CompletableFuture<MemberStatus> status() {
        return status(ANY_PROCESS, timeout);
    }

    /** Returns the state of a member. Fails with {@code NotLeader} if it does not answer within this time. */
    public CompletableFuture<MemberStatus> status(PeerId member, Duration within) {
        return status(FallbackTarget.to(member), within);
    }

    /** Returns the state of a member, and all else that it reports. Fails like {@link #status(PeerId, Duration)}. */
    public CompletableFuture<MemberDetails> details(PeerId member, Duration within) {
        return report(FallbackTarget.to(member), within, MemberDetails::of);
    }

    private CompletableFuture<MemberStatus> status(Calls.Target target, Duration within) {
        return report(target, within, report -> MemberDetails.of(report).status());
    }

    private <T> CompletableFuture<T> report(Calls.Target target, Duration within, Function<MemberReport, T> decode) {
        return client.call(
                ClientFrame.newRequest().setStatus(true),
                target,
                within,
                answer -> decode.apply(answer.reply().getStatus()));
    }

    /** Returns the ids of the group and of its history, according to the leader. Empty if it does not know them yet. */
    public CompletableFuture<Optional<GroupIdentity>> identity() {
        return client.call(
                ClientFrame.newRequest().setStatus(true),
                FallbackTarget.TO_LEADER,
                timeout,
                answer -> Optional.of(answer.reply())
                        .filter(ClientReply::hasIdentity)
                        .map(reply -> IdentityCodec.decode(reply.getIdentity())));
    }

    @Override
    public CompletableFuture<Membership> members() {
        CompletableFuture<MemberStatus> status = status(FallbackTarget.TO_LEADER, timeout);
        CompletableFuture<Membership> members = status.thenApply(MemberStatus::membership);
        var _ = members.whenComplete((_, _) -> RequestFuture.abandon(status));
        return members;
    }

    @Override
    public CompletableFuture<Membership> changeMembership(Membership requested) {
        return change(requested, false);
    }

    @Override
    public CompletableFuture<Membership> forceMembership(Membership requested) {
        return change(requested, true);
    }

    private CompletableFuture<Membership> change(Membership requested, boolean isForced) {
        return change(ClientFrame.newRequest()
                .setChange(ChangeRequest.newBuilder()
                        .setMembership(MembershipCodec.toByteString(requested))
                        .setForced(isForced)));
    }

    private CompletableFuture<Membership> change(ClientRequest.Builder request) {
        return client.call(
                request, FallbackTarget.TO_LEADER, timeout, answer -> MembershipCodec.decode(answer.value()));
    }

    @Override
    public CompletableFuture<Membership> replaceStorage(PeerId member) {
        return change(ClientFrame.newRequest().setReplaceStorage(member.value()));
    }

    @Override
    public CompletableFuture<PeerId> transferLeadership(PeerId to) {
        return client.call(
                ClientFrame.newRequest().setTransferTo(to.value()), FallbackTarget.TO_LEADER, timeout, _ -> to);
    }

    @Override
    public CompletableFuture<Void> removeConsumer(String name) {
        CompletableFuture<String> removed = client.call(
                ClientFrame.newRequest().setRemoveConsumer(name), FallbackTarget.TO_LEADER, timeout, _ -> name);
        return MappedFuture.of(removed, _ -> null);
    }

    @Override
    public CompletableFuture<Void> skipEvent(String consumer, EventPosition event) {
        SkipEvent.Builder skip = SkipEvent.newBuilder().setConsumer(consumer).setNext(Place.encode(event));
        CompletableFuture<EventPosition> skipped =
                client.call(ClientFrame.newRequest().setSkipEvent(skip), FallbackTarget.TO_LEADER, timeout, _ -> event);
        return MappedFuture.of(skipped, _ -> null);
    }

    @Override
    public CompletableFuture<Version> raiseVersion() {
        return client.call(
                ClientFrame.newRequest().setRaiseVersion(true),
                FallbackTarget.TO_LEADER,
                timeout,
                answer -> EntryCodec.fromProto(answer.reply().getVersion()));
    }

    @Override
    public CompletableFuture<Long> eraseDeleted() {
        return GroupErasure.run(
                this,
                (member, request) -> client.call(request, FallbackTarget.to(member), timeout, Calls.Answer::reply));
    }

    /** Returns the members that this member knows to differ from the group. */
    public CompletableFuture<List<Divergence>> divergences(PeerId member) {
        return report(
                FallbackTarget.to(member),
                timeout,
                report -> MemberDetails.of(report).divergences());
    }

    /**
     * Lets all members digest their whole states at one entry and compare the digests. Returns the index of that entry,
     * for {@link #checked}. Commands continue meanwhile.
     */
    public CompletableFuture<Long> check() {
        return client.call(
                ClientFrame.newRequest().setCheck(true),
                FallbackTarget.TO_LEADER,
                timeout,
                answer -> answer.reply().getCheck().getIndex());
    }

    /** Returns how far a member is with the check at this entry. Ask again until it has a digest or a problem. */
    public CompletableFuture<StateDigest> checked(PeerId member, long index) {
        return client.call(ClientFrame.newRequest().setChecked(index), FallbackTarget.to(member), timeout, answer -> {
            CheckReply reply = answer.reply().getCheck();
            return new StateDigest(
                    reply.hasDigest() ? Optional.of(ForeignText.line(reply.getDigest())) : Optional.empty(),
                    reply.hasProblem() ? Optional.of(ForeignText.line(reply.getProblem())) : Optional.empty());
        });
    }

    /**
     * Asks the leader, or else another replica with a state, about its log or its state. Fails with {@code ChangeRefused}
     * if the replica does not know the topic.
     *
     * @hidden Only the command line needs it. The topics and their formats are internal.
     */
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know that Javadoc allows the tag "hidden" on methods
    public CompletableFuture<Bytes> inspect(String topic, Bytes question) {
        ClientRequest.Builder request = ClientFrame.newRequest()
                .setInspect(InspectRequest.newBuilder()
                        .setTopic(topic)
                        .setQuestion(ByteString.copyFrom(question.asByteBuffer())));
        return client.call(request, Routes::any, timeout, Calls.Answer::value);
    }

    /** Takes a snapshot on a member. Returns the index of the last entry in it. */
    public CompletableFuture<Long> checkpoint(PeerId member) {
        return client.call(
                ClientFrame.newRequest().setCheckpoint(false),
                FallbackTarget.to(member),
                timeout,
                answer -> answer.reply().getChunk().getIndex());
    }

    /**
     * Writes a backup that contains all commands that were acknowledged before this call, and the name of the group.
     * {@link Backup#verify} and {@link Backup#restore} read it. Does not close the stream. If the future fails, discard
     * what was written and try again. Cancelling the future ends the backup after the current write. It fails with {@code
     * ChangeRefused} if the leader is not ready because it {@linkplain Divergence differs} from other members.
     */
    public CompletableFuture<Backup> backup(OutputStream out) {
        CompletableFuture<Backup> done = new CompletableFuture<>();
        CompletableFuture<Calls.Answer> taken =
                client.call(ClientFrame.newRequest().setCheckpoint(true), LEADER_OR_READY, timeout, answer -> answer);
        continueWith(taken, done, answer -> new Download(answer, out, done).next());
        // As with members(), handlers of the result get a failure inside a CompletionException.
        CompletableFuture<Backup> result = done.copy();
        var _ = result.whenComplete((_, _) -> {
            RequestFuture.abandon(done);
            RequestFuture.abandon(taken);
        });
        return result;
    }

    private interface Step {
        void take(Calls.Answer answer) throws IOException;
    }

    /** Takes the next step of a backup that has not ended. The stream belongs to the application and may throw anything. */
    private static void continueWith(CompletableFuture<Calls.Answer> call, CompletableFuture<Backup> done, Step step) {
        var _ = call.whenComplete((answer, failure) -> {
            try {
                if (failure != null) {
                    done.completeExceptionally(failure);
                } else if (!done.isDone()) {
                    step.take(answer);
                }
            } catch (Throwable t) {
                done.completeExceptionally(t);
            }
        });
    }

    /** Copies a snapshot, one chunk after the other. */
    private final class Download {
        private final PeerId source;
        private final BackupWriter writer;
        private final SnapshotRequest.Builder request;
        private final CompletableFuture<Backup> done;

        Download(Calls.Answer taken, OutputStream out, CompletableFuture<Backup> done) {
            this.done = done;
            writer = new BackupWriter(out, client.group());
            source = taken.member();
            SnapshotChunk snapshot = taken.reply().getChunk();
            request = SnapshotRequest.newBuilder()
                    .setIndex(snapshot.getIndex())
                    .setEpoch(snapshot.getEpoch())
                    .setBytesMax(CHUNK_BYTES_FIRST);
        }

        void next() {
            long start = client.nanoTime();
            CompletableFuture<Calls.Answer> chunk = client.call(
                    ClientFrame.newRequest().setReadSnapshot(request),
                    routes -> routes.member(source),
                    timeout,
                    answer -> answer);
            continueWith(chunk, done, answer -> {
                adaptTo(client.nanoTime() - start);
                write(answer.reply().getChunk(), answer.value());
            });
        }

        /** Each chunk must arrive within the timeout, also over a slow link. */
        private void adaptTo(long tookNanos) {
            long timeoutNanos = Client.nanosOf(timeout);
            if (tookNanos < timeoutNanos / 4) {
                request.setBytesMax(Math.min(CHUNK_BYTES_MAX, request.getBytesMax() * 2));
            } else if (tookNanos > timeoutNanos / 2) {
                request.setBytesMax(Math.max(CHUNK_BYTES_MIN, request.getBytesMax() / 2));
            }
        }

        private void write(SnapshotChunk chunk, Bytes data) throws IOException {
            if (chunk.getGone()) {
                throw new IOException(source + " has replaced the snapshot during the backup; try again");
            }
            Backup snapshot = new Backup(chunk.getIndex(), chunk.getLength(), chunk.getChecksum());
            writer.write(snapshot, data.asByteBuffer());
            request.setOffset(request.getOffset() + data.length());
            // The last request is for no data. It tells the member that the snapshot may be replaced.
            if (!data.isEmpty()) {
                next();
            } else {
                done.complete(writer.finish(snapshot)
                        .orElseThrow(() ->
                                new IOException("the snapshot of " + source + " has a wrong checksum; try again")));
            }
        }
    }
}
