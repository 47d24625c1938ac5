// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.consenso.Bytes;
import io.consenso.runtime.proto.OpenSession;
import io.consenso.runtime.proto.SessionState;
import io.consenso.runtime.proto.SnapshotHeader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * The replicated session table, which makes retries safe (Ongaro, dissertation, section 6.3). For each session, it
 * contains the last applied sequence number and the replies that the owner may still need. The table depends only on
 * the log and is part of snapshots. Apply lane only.
 *
 * <p>A session applies commands in the order of their sequence numbers. Commands may be skipped only if the owner no
 * longer waits for them. The owner reports this with the {@code floor} of each block. Any other missing command is a
 * gap, and the commands after a gap are not applied.
 *
 * <p>Replies are kept for a minute after the session's last command, and their total size is limited. A replica needs
 * them only for commands in log entries that a fetched snapshot has skipped. If a reply is no longer stored, the
 * outcome of the command is unknown. A session takes about 200 bytes in addition to its replies. If there are too many
 * sessions, those that were idle longest expire early, because their lifetimes may be arbitrarily long. All limits are
 * constants, because they must be equal on all replicas.
 */
final class Sessions {
    static final int SESSIONS_MAX = 16_384;
    static final long REPLY_BYTES_MAX = 16L << 20;
    static final long REPLY_MILLIS_MAX = 60_000;
    private static final int REPLY_OVERHEAD_BYTES = 32;

    private final Map<Long, Session> byId = new TreeMap<>();
    private final Map<Nonce, Session> byNonce = new ConcurrentHashMap<>();
    private long next = 1;
    private long timeMillis;
    private long nextChangeMillis = Long.MAX_VALUE;
    private long replyBytes;

    private record Nonce(long high, long low) {}

    /** A session of one replica. */
    final class Session {
        private final long id;
        private final Nonce nonce;
        private final long ttlMillis;
        private long lastTimeMillis;
        private long lastSequence;
        private final ArrayDeque<Reply> replies = new ArrayDeque<>();

        private Session(long id, Nonce nonce, long ttlMillis) {
            this.id = id;
            this.nonce = nonce;
            this.ttlMillis = ttlMillis;
        }

        long id() {
            return id;
        }

        /** Returns when the session expires if it is not used again. Avoids overflow if the lifetime is very long. */
        private long expiryMillis() {
            long expiry = lastTimeMillis + ttlMillis;
            return expiry < lastTimeMillis ? Long.MAX_VALUE : expiry;
        }

        /** Returns when the session or its replies expire next. */
        private long nextMillis() {
            return replies.isEmpty() ? expiryMillis() : Math.min(expiryMillis(), lastTimeMillis + REPLY_MILLIS_MAX);
        }

        /** Returns the sequence number of the last applied command. */
        long lastSequence() {
            return lastSequence;
        }

        /**
         * Returns whether this command is the next one to apply, apart from commands that the owner no longer waits
         * for.
         */
        boolean isNext(long sequence, long floor) {
            return isNext(lastSequence, sequence, floor);
        }

        /** Returns the same for any last applied sequence number. */
        static boolean isNext(long lastSequence, long sequence, long floor) {
            return sequence > lastSequence && sequence <= Math.max(lastSequence + 1, floor);
        }

        /** Returns the stored replies to the last commands, in order. */
        List<Reply> replies() {
            return List.copyOf(replies);
        }

        int replyCount() {
            return replies.size();
        }

        void applied(long sequence, Reply reply) {
            if (sequence != lastSequence + 1) {
                forgetAll();
            }
            lastSequence = sequence;
            add(reply);
            while (replyBytes > REPLY_BYTES_MAX && !replies.isEmpty()) {
                forgetFirst();
            }
        }

        /** Returns the positions of the rejections among the replies, counted from 0. */
        private List<Integer> rejections() {
            List<Integer> rejections = new ArrayList<>();
            int place = 0;
            for (Reply reply : replies) {
                if (reply.isRejection()) {
                    rejections.add(place);
                }
                place++;
            }
            return rejections;
        }

        void forgetBelow(long floor) {
            while (!replies.isEmpty() && lastSequence - replies.size() + 1 < floor) {
                forgetFirst();
            }
        }

        private void add(Reply reply) {
            replies.add(reply);
            replyBytes += reply.bytes().length() + REPLY_OVERHEAD_BYTES;
        }

        private void forgetFirst() {
            replyBytes -= replies.remove().bytes().length() + REPLY_OVERHEAD_BYTES;
        }

        private void forgetAll() {
            while (!replies.isEmpty()) {
                forgetFirst();
            }
        }
    }

    /**
     * Advances the log time, which never decreases. Removes sessions that were idle for too long or exceed the maximum
     * number, and passes their ids to {@code onExpired}. Returns the log time.
     */
    long advanceTo(long stampedMillis, LongConsumer onExpired) {
        timeMillis = Math.max(timeMillis, stampedMillis);
        if (timeMillis >= nextChangeMillis) {
            nextChangeMillis = Long.MAX_VALUE;
            Iterator<Session> iterator = byId.values().iterator();
            while (iterator.hasNext()) {
                Session session = iterator.next();
                if (timeMillis >= session.nextMillis()) {
                    session.forgetAll();
                }
                if (timeMillis >= session.expiryMillis()) {
                    iterator.remove();
                    byNonce.remove(session.nonce);
                    onExpired.accept(session.id);
                } else {
                    nextChangeMillis = Math.min(nextChangeMillis, session.nextMillis());
                }
            }
        }
        if (byId.size() > SESSIONS_MAX) {
            expireLongestIdle(byId.size() - SESSIONS_MAX, onExpired);
        }
        return timeMillis;
    }

    /**
     * Removes the sessions that were idle longest. If several were idle equally long, the oldest are removed first,
     * because the sort is stable.
     */
    private void expireLongestIdle(int count, LongConsumer onExpired) {
        List<Session> idlest = byId.values().stream()
                .sorted(Comparator.comparingLong(session -> session.lastTimeMillis))
                .limit(count)
                .toList();
        for (Session session : idlest) {
            session.forgetAll();
            byId.remove(session.id);
            byNonce.remove(session.nonce);
            onExpired.accept(session.id);
        }
    }

    /** Continues with ids that no earlier history has reached, unless it opened a session in each microsecond. */
    void skipIdsOfEarlierHistories(long wallMillis) {
        next = Math.max(next, TimeUnit.MILLISECONDS.toMicros(wallMillis));
    }

    /** Returns the number of sessions. Any thread. */
    int count() {
        return byNonce.size();
    }

    /** Returns the log time in milliseconds. */
    long timeMillis() {
        return timeMillis;
    }

    /** Opens a session. Returns the existing one if the same request was applied before. */
    Session open(OpenSession request) {
        Nonce nonce = new Nonce(request.getNonceHigh(), request.getNonceLow());
        Session session = byNonce.get(nonce);
        if (session == null) {
            session = new Session(next++, nonce, Math.max(1, request.getTtlMillis()));
            byId.put(session.id, session);
            byNonce.put(nonce, session);
        }
        return touch(session);
    }

    /** Returns the session if it has not expired, and marks it as used. */
    Optional<Session> use(long id) {
        return Optional.ofNullable(byId.get(id)).map(this::touch);
    }

    /** Returns the session if it has not expired, without marking it as used. */
    Optional<Session> find(long id) {
        return Optional.ofNullable(byId.get(id));
    }

    private Session touch(Session session) {
        session.lastTimeMillis = timeMillis;
        nextChangeMillis = Math.min(nextChangeMillis, Math.min(session.expiryMillis(), timeMillis + REPLY_MILLIS_MAX));
        return session;
    }

    SnapshotHeader capture() {
        SnapshotHeader.Builder header =
                SnapshotHeader.newBuilder().setTimeMillis(timeMillis).setNextSession(next);
        for (Session session : byId.values()) {
            header.addSessions(SessionState.newBuilder()
                    .setId(session.id)
                    .setNonceHigh(session.nonce.high())
                    .setNonceLow(session.nonce.low())
                    .setTtlMillis(session.ttlMillis)
                    .setLastTimeMillis(session.lastTimeMillis)
                    .setLastSequence(session.lastSequence)
                    .addAllReplies(toByteStrings(session.replies))
                    .addAllRejections(session.rejections()));
        }
        return header.build();
    }

    void restore(SnapshotHeader header) {
        byId.clear();
        byNonce.clear();
        replyBytes = 0;
        timeMillis = header.getTimeMillis();
        next = header.getNextSession();
        nextChangeMillis = Long.MAX_VALUE;
        for (SessionState state : header.getSessionsList()) {
            Nonce nonce = new Nonce(state.getNonceHigh(), state.getNonceLow());
            Session session = new Session(state.getId(), nonce, state.getTtlMillis());
            session.lastTimeMillis = state.getLastTimeMillis();
            session.lastSequence = state.getLastSequence();
            Set<Integer> rejections = new HashSet<>(state.getRejectionsList());
            for (ByteString reply : state.getRepliesList()) {
                Bytes bytes = Bytes.wrap(reply.toByteArray());
                session.add(new Reply(bytes, rejections.contains(session.replies.size())));
            }
            byId.put(session.id, session);
            byNonce.put(nonce, session);
            nextChangeMillis = Math.min(nextChangeMillis, session.nextMillis());
        }
    }

    private static Iterable<ByteString> toByteStrings(Collection<Reply> replies) {
        return () -> replies.stream()
                .map(reply -> UnsafeByteOperations.unsafeWrap(reply.bytes().asByteBuffer()))
                .iterator();
    }
}
