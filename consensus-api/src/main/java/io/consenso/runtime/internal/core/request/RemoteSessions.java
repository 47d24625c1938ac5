// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.internal.flow.ApplyCost;
import io.consenso.internal.metrics.SampledLatency;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.internal.wire.ReplyFrame;
import io.consenso.runtime.proto.ClientCommands;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.ClientResult;
import io.consenso.runtime.proto.ClientResults;
import io.consenso.runtime.proto.OpenSession;
import io.consenso.runtime.proto.OpenedSession;
import io.consenso.spi.Frame;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The sessions that remote clients have opened on this leader. Sends them the results of their commands. Thread-safe.
 *
 * <p>A client opens its session again on each leader. Its nonce therefore proves that the session is its own, even if
 * the group has lost its log and has given the same id to another one.
 */
public final class RemoteSessions {
    private static final int RESULT_OVERHEAD_BYTES = 16;
    private static final int REPLY_OVERHEAD_BYTES = 128;

    /** A copy of a reply up to this length takes less memory than the buffers of a view. */
    private static final int COPIED_BYTES_MAX = 192;

    private final ReplicaContext context;
    private final RequestCounts counts;
    private final RequestTimes times;
    private final CommitTime commitTime;
    private final boolean executesFirst;
    private final ApplyCost cost;

    /** Begins at a random value, and is odd, so that it is never 0. Apply lane only. */
    private long lastToken;

    /** By the encoded request. The hash code of a message would load its descriptors, which delays each start. */
    private final Map<ByteString, Opening> opening = new ConcurrentHashMap<>();

    private final Map<Long, Owner> owners = new ConcurrentHashMap<>();

    private record Opening(PeerId client, long requestId) {}

    /** The client that uses a session on this leader. */
    private static final class Owner {
        private final PeerId client;
        private final long nonceHigh;
        private final RefusalFence fence;
        private final RequestTimes.OfSession times = new RequestTimes.OfSession();
        private final ApplyCost cost;

        /** The highest attempt of the applied blocks. A client raises it if results are missing. Apply lane only. */
        private int attempt = -1;

        /** How many frames with commands have arrived. A lost update only moves a sample. */
        private long frames;

        /** The command whose latency is being measured. */
        private volatile @Nullable Sample sample;

        Owner(PeerId client, long nonceHigh, RefusalFence fence, ApplyCost cost) {
            this.cost = cost;
            this.fence = fence;
            this.client = client;
            this.nonceHigh = nonceHigh;
        }
    }

    private record Sample(long sequence, long arrivedNanos) {}

    RemoteSessions(
            ReplicaContext context,
            RequestCounts counts,
            RequestTimes times,
            CommitTime commitTime,
            ApplyCost groupCost,
            long random,
            boolean executesFirst) {
        this.executesFirst = executesFirst;
        this.commitTime = commitTime;
        cost = new ApplyCost(groupCost);
        lastToken = random | 1;
        this.context = context;
        this.counts = counts;
        this.times = times;
    }

    public RequestCounts counts() {
        return counts;
    }

    /** Answers the request when the log has opened or closed this session. A client has one session at a time. */
    public void awaitOpening(PeerId client, long requestId, OpenSession request) {
        opening.values().removeIf(waiting -> waiting.client().equals(client));
        owners.values().removeIf(owner -> owner.client.equals(client) && owner.nonceHigh != request.getNonceHigh());
        opening.put(request.toByteString(), new Opening(client, requestId));
    }

    /** Returns whether the client of this session waits on this replica. */
    public boolean hasOwner(long session) {
        return !owners.isEmpty() && owners.containsKey(session);
    }

    /** Returns null unless these commands come from the owner of their session. Notes how it asks for results. */
    public @Nullable RefusalFence fenceOfOwner(PeerId client, ClientCommands commands) {
        Owner owner = owners.get(commands.getSession());
        if (owner == null
                || !owner.client.equals(client)
                || owner.nonceHigh != commands.getNonceHigh()
                || (commands.getToken() != 0 && commands.getToken() != owner.fence.token)) {
            return null;
        }
        return owner.fence;
    }

    /** Returns the cost of the commands of all clients. */
    public ApplyCost applyCost() {
        return cost;
    }

    /** Notes how long the state machine has needed for commands of a session. Apply lane. */
    void recordCost(long session, int commands, long nanos, long nowNanos) {
        Owner owner = owners.isEmpty() ? null : owners.get(session);
        if (owner != null) {
            owner.cost.record(commands, nanos, nowNanos);
            cost.record(commands, nanos, nowNanos);
        }
    }

    /** Notes that commands of a session have arrived, beginning with this one. */
    public void arrived(long session, long firstSequence, int count, long nowNanos) {
        Owner owner = owners.get(session);
        if (owner == null) {
            return;
        }
        owner.times.arrived().reach(firstSequence + count, nowNanos);
        if (SampledLatency.isSampled(++owner.frames) && owner.sample == null) {
            owner.sample = new Sample(firstSequence, nowNanos);
        }
    }

    /** Notes that the commands of a session below this one have left the queue of the leader. */
    public void dequeued(long session, long endSequence, long nowNanos) {
        Owner owner = owners.get(session);
        if (owner != null) {
            owner.times.sent().reach(endSequence, nowNanos);
        }
    }

    public void opened(OpenSession request, long session) {
        Opening waiting = opening.remove(request.toByteString());
        if (waiting != null) {
            // A client ignores the answer to a repeated request, so its token must stay valid.
            Owner before = owners.get(session);
            lastToken += 2;
            RefusalFence fence = before != null && before.client.equals(waiting.client())
                    ? before.fence
                    : new RefusalFence(lastToken, waiting.client(), this);
            owners.put(session, new Owner(waiting.client(), request.getNonceHigh(), fence, new ApplyCost(cost)));
            OpenedSession.Builder opened = OpenedSession.newBuilder()
                    .setSession(session)
                    .setToken(fence.token)
                    .setApplyNanos(cost.nanos())
                    .setExecutesFirst(executesFirst)
                    .setCommitNanos(commitTime.nanos())
                    .setCommandBytesMax(context.options().commandBytesMax())
                    .setBatchBytesMax(context.options().batchBytesMax());
            send(
                    waiting.client(),
                    ClientReply.newBuilder().setId(waiting.requestId()).setOpened(opened));
        }
    }

    /** Confirms a request to close a session. Its owner gets no further frames. */
    public void closed(OpenSession request, long session) {
        owners.remove(session);
        Opening waiting = opening.remove(request.toByteString());
        if (waiting != null) {
            send(
                    waiting.client(),
                    ClientReply.newBuilder().setId(waiting.requestId()).setOpened(OpenedSession.getDefaultInstance()));
        }
    }

    /**
     * Sends the results of a block, or of a part of it, to its owner. If the block repeats commands or has none, the
     * owner misses results. It gets all stored ones once for each attempt, because they may still be on their way.
     *
     * @param fresh the replies to the last commands of the session, which this block has applied; the session may not
     *     store them
     * @param isGap whether the owner must send its commands again
     */
    public void applied(
            long index,
            CommandBlock block,
            Sessions.Session session,
            List<Reply> fresh,
            boolean isGap,
            ReplyGate gate) {
        Owner owner = owners.isEmpty() ? null : owners.get(block.session());
        if (owner == null) {
            return;
        }
        long next = session.lastSequence() + 1;
        if (!fresh.isEmpty()) {
            times.applied(owner.times, next - fresh.size(), owner.client);
        }
        Sample sample = owner.sample;
        if (sample != null && sample.sequence() < next) {
            owner.sample = null;
            counts.commands().record(context.host().nanoTime() - sample.arrivedNanos());
        }
        int known = Math.max(fresh.size(), session.replyCount());
        boolean isNew = !fresh.isEmpty() && next - fresh.size() == block.first();

        boolean repeats = !isNew && block.attempt() > owner.attempt;
        owner.attempt = Math.max(owner.attempt, block.attempt());
        List<Reply> replies = repeats && known > fresh.size() ? session.replies() : fresh;
        ClientResults.Builder results = ClientResults.newBuilder()
                .setSession(session.id())
                .setIndex(index)
                .setApplyNanos(owner.cost.nanos())
                .setCommitNanos(commitTime.nanos())
                .setFirstSequence(next - replies.size())
                .setStoredFrom(next - known);
        if (isGap) {
            results.setIncompleteAttempt(block.attempt());
        }
        if (fresh.isEmpty() && !repeats) {
            results.setSentInAttempt(block.attempt());
        }
        gate.toClient(owner.client, replies, results);
    }

    /**
     * Sends at least one frame, unless the queue of the client is full. Then the remaining replies are dropped, and the
     * client asks for them later.
     */
    void sendResults(PeerId client, List<Reply> replies, ClientResults.Builder results) {
        int from = 0;
        do {
            int to = from;
            long bytes = 0;
            for (; to < replies.size(); to++) {
                Bytes reply = replies.get(to).bytes();
                long more = (fitsFrame(reply.length()) ? reply.length() : 0L) + RESULT_OVERHEAD_BYTES;
                if (to > from && bytes + more > context.options().batchBytesMax()) {
                    break;
                }
                bytes += more;
            }
            if (!context.transport().hasRoom(client, bytes + REPLY_OVERHEAD_BYTES)) {
                return;
            }
            replies.subList(from, to).forEach(reply -> results.addResults(result(reply)));
            send(client, ClientReply.newBuilder().setResults(results));
            results.setFirstSequence(results.getFirstSequence() + to - from).clearResults();
            from = to;
        } while (from < replies.size());
    }

    private ClientResult.Builder result(Reply reply) {
        ClientResult.Builder result = ClientResult.newBuilder().setRejected(reply.isRejection());
        return fitsFrame(reply.bytes().length()) ? result.setReply(byteString(reply.bytes())) : result.setTooLong(true);
    }

    private static ByteString byteString(Bytes bytes) {
        return bytes.length() <= COPIED_BYTES_MAX
                ? UnsafeByteOperations.unsafeWrap(bytes.toArray())
                : UnsafeByteOperations.unsafeWrap(bytes.asByteBuffer());
    }

    public boolean fitsFrame(long valueBytes) {
        return valueBytes <= context.transport().frameBytesMax() - REPLY_OVERHEAD_BYTES;
    }

    /** Tells the clients that this leader has stopped accepting commands. It still sends their results. */
    public void askAllToReopen() {
        owners.values().forEach(owner -> askToReopen(owner.client));
    }

    /** Tells the owner that this replica accepts no more commands for the session. */
    public void end(long session) {
        Owner owner = owners.remove(session);
        if (owner != null) {
            askToReopen(owner.client);
        }
    }

    public void endAll() {
        if (!opening.isEmpty() || !owners.isEmpty()) {
            opening.clear();
            owners.keySet().forEach(this::end);
        }
    }

    public void askToReopen(PeerId client) {
        send(client, ClientReply.newBuilder().setReopen(true));
    }

    public void disconnected(PeerId client) {
        opening.values().removeIf(waiting -> waiting.client().equals(client));
        owners.values().removeIf(owner -> owner.client.equals(client));
    }

    public void send(PeerId client, ClientReply.Builder reply) {
        send(client, reply, Frame.of());
    }

    public void send(PeerId client, ClientReply.Builder reply, Frame value) {
        context.identity().get().map(IdentityCodec::encode).ifPresent(reply::setIdentity);
        context.node().addresses().clients().reply(context.group(), client, ReplyFrame.encode(reply.build(), value));
    }
}
