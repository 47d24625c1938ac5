// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.runtime.proto.ClientCommands;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.ClientResult;
import io.consenso.runtime.proto.ClientResults;
import io.consenso.runtime.proto.OpenSession;
import io.consenso.runtime.proto.OpenedSession;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The sessions that remote clients have opened on this leader. Sends them the results of their commands. Thread-safe.
 *
 * <p>A client opens its session again on each leader. Its nonce therefore proves that the session is its own, even if
 * the group has lost its log and has given the same id to another one.
 */
final class RemoteSessions {
    private static final int RESULT_OVERHEAD_BYTES = 16;
    private static final int REPLY_OVERHEAD_BYTES = 128;

    private final Replica.Parts parts;

    /** By the encoded request. The hash code of a message would load its descriptors, which delays each start. */
    private final Map<ByteString, Opening> opening = new ConcurrentHashMap<>();

    private final Map<Long, Owner> owners = new ConcurrentHashMap<>();

    /** Loop lane only. */
    private boolean wasRefusing;

    private record Opening(PeerId client, long requestId) {}

    private record Owner(PeerId client, long nonceHigh) {}

    RemoteSessions(Replica.Parts parts) {
        this.parts = parts;
    }

    /** Answers the request when the log has opened this session. A client has one session at a time. */
    void awaitOpening(PeerId client, long requestId, OpenSession request) {
        opening.values().removeIf(waiting -> waiting.client().equals(client));
        owners.values().removeIf(owner -> owner.client().equals(client) && owner.nonceHigh() != request.getNonceHigh());
        opening.put(request.toByteString(), new Opening(client, requestId));
    }

    boolean isOwner(PeerId client, ClientCommands commands) {
        return new Owner(client, commands.getNonceHigh()).equals(owners.get(commands.getSession()));
    }

    void opened(OpenSession request, long session) {
        Opening waiting = opening.remove(request.toByteString());
        if (waiting != null) {
            owners.put(session, new Owner(waiting.client(), request.getNonceHigh()));
            OpenedSession.Builder opened = OpenedSession.newBuilder()
                    .setSession(session)
                    .setCommandBytesMax(parts.options().commandBytesMax())
                    .setBatchBytesMax(parts.options().batchBytesMax());
            send(
                    waiting.client(),
                    ClientReply.newBuilder().setId(waiting.requestId()).setOpened(opened));
        }
    }

    /**
     * Sends the results of a block to its owner. If the block repeats commands or has none, sends all stored replies.
     *
     * @param fresh the replies to the commands that this block has applied; the session may not store them
     * @param isGap whether the owner must send its commands again
     */
    void applied(long index, CommandBlock block, Sessions.Session session, List<Reply> fresh, boolean isGap) {
        Owner owner = owners.isEmpty() ? null : owners.get(block.session());
        if (owner == null) {
            return;
        }
        long next = session.lastSequence() + 1;
        int known = Math.max(fresh.size(), session.replyCount());
        boolean isNew = !fresh.isEmpty() && next - fresh.size() == block.first();
        List<Reply> replies = isNew || known == fresh.size() ? fresh : session.replies();
        ClientResults.Builder results = ClientResults.newBuilder()
                .setSession(session.id())
                .setIndex(index)
                .setFirstSequence(next - replies.size())
                .setStoredFrom(next - known);
        addOrSend(owner.client(), replies, results);
        if (isGap) {
            results.setIncompleteAttempt(block.attempt());
        }
        send(owner.client(), ClientReply.newBuilder().setResults(results));
    }

    /** Adds the replies to the results. Sends those before a reply that does not fit into the same frame. */
    private void addOrSend(PeerId client, List<Reply> replies, ClientResults.Builder results) {
        long bytes = 0;
        for (Reply reply : replies) {
            int more = reply.bytes().length() + RESULT_OVERHEAD_BYTES;
            if (bytes > 0 && bytes + more > parts.options().batchBytesMax()) {
                send(client, ClientReply.newBuilder().setResults(results));
                results.setFirstSequence(results.getFirstSequence() + results.getResultsCount())
                        .clearResults();
                bytes = 0;
            }
            bytes += more;
            results.addResults(result(reply));
        }
    }

    private ClientResult.Builder result(Reply reply) {
        ClientResult.Builder result = ClientResult.newBuilder().setRejected(reply.isRejection());
        return fitsFrame(reply.bytes())
                ? result.setReply(UnsafeByteOperations.unsafeWrap(reply.bytes().asByteBuffer()))
                : result.setTooLong(true);
    }

    boolean fitsFrame(Bytes value) {
        return value.length() <= parts.transport().frameBytesMax() - REPLY_OVERHEAD_BYTES;
    }

    /** Tells the clients when this replica stops accepting commands. A leader still sends results. Loop lane. */
    void follow(boolean isLeader, boolean isRefusing) {
        if (!isLeader) {
            endAll();
        } else if (isRefusing && !wasRefusing) {
            owners.values().forEach(owner -> askToReopen(owner.client()));
        }
        wasRefusing = isRefusing;
    }

    /** Tells the owner that this replica accepts no more commands for the session. */
    void end(long session) {
        Owner owner = owners.remove(session);
        if (owner != null) {
            askToReopen(owner.client());
        }
    }

    void endAll() {
        if (!opening.isEmpty() || !owners.isEmpty()) {
            opening.clear();
            owners.keySet().forEach(this::end);
        }
    }

    void askToReopen(PeerId client) {
        send(client, ClientReply.newBuilder().setReopen(true));
    }

    void disconnected(PeerId client) {
        opening.values().removeIf(waiting -> waiting.client().equals(client));
        owners.values().removeIf(owner -> owner.client().equals(client));
    }

    void send(PeerId client, ClientReply.Builder reply) {
        parts.identity().get().map(IdentityCodec::encode).ifPresent(reply::setIdentity);
        parts.transport()
                .send(
                        Transport.TO_CLIENT + parts.group(),
                        client,
                        Frame.of(Bytes.wrap(reply.build().toByteArray())));
    }
}
