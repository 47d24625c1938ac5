// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.consenso.Bytes;
import io.consenso.runtime.proto.OpenSession;
import io.consenso.runtime.proto.SessionState;
import io.consenso.runtime.proto.SnapshotHeader;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated session table, which makes retries safe (Ongaro, dissertation, section 6.3). For each session, it
 * contains the last applied sequence number and the replies that the owner may still need. The table is part of
 * snapshots. Apart from these replies, it depends only on the log. Apply lane only.
 *
 * <p>A session applies commands in the order of their sequence numbers. Commands may be skipped only if the owner no
 * longer waits for them. The owner reports this with the {@code floor} of each block. Any other missing command is a
 * gap, and the commands after a gap are not applied.
 *
 * <p>A session takes about 350 bytes. If there are too many, those that were idle longest expire early, because their
 * lifetimes may be arbitrarily long. That limit is a constant, because it must be equal on all replicas.
 *
 * <p>Replies are kept for a minute after the session's last command, as far as {@link ReplyMemory} has room. They are
 * needed if a reply to a remote client was lost, or if a fetched snapshot has skipped commands. Without the reply, the
 * caller learns only that the command was applied. The state does not depend on them, so replicas may store different
 * ones.
 */
public final class Sessions {
    public static final int SESSIONS_MAX = 16_384;
    public static final long REPLY_MILLIS_MAX = 60_000;

    /** After this time without a command, the owner of a session has probably received its replies. */
    static final long LIVE_MILLIS = 10_000;

    private static final Comparator<Session> BY_ID = Comparator.comparingLong(session -> session.id);
    private static final Comparator<Session> BY_USE =
            Comparator.<Session>comparingLong(session -> session.lastTimeMillis).thenComparing(BY_ID);

    private final ReplyMemory memory;
    private final Map<Long, Session> byId = new TreeMap<>();
    private final Map<Nonce, Session> byNonce = new ConcurrentHashMap<>();
    private final TreeSet<Session> byUse = new TreeSet<>(BY_USE);
    private final TreeSet<Session> byExpiry =
            new TreeSet<>(Comparator.comparingLong(Session::expiryMillis).thenComparing(BY_ID));

    /** Includes all sessions that store replies. */
    private final TreeSet<Session> holders = new TreeSet<>(BY_USE);

    private long next = 1;

    /** Other lanes read the log time, so it is volatile. It changes at most once per millisecond. */
    private volatile long timeMillis;

    /** No session and no reply expires before this time. */
    private long checkAtMillis = Long.MIN_VALUE;

    /** The only session, if there is exactly one. It needs no search, and has no order to keep. */
    private @Nullable Session only;

    private record Nonce(long high, long low) {
        static Nonce of(OpenSession request) {
            return new Nonce(request.getNonceHigh(), request.getNonceLow());
        }
    }

    public Sessions(ReplyMemory memory) {
        this.memory = memory;
    }

    /** The session of one replica or remote client. */
    public final class Session {
        private final long id;
        private final Nonce nonce;
        private final long ttlMillis;
        private long lastTimeMillis;
        private long lastSequence;
        private StoredReplies replies = new StoredReplies();
        private long replyBytes;
        private boolean isHolder;

        private Session(long id, Nonce nonce, long ttlMillis) {
            this.id = id;
            this.nonce = nonce;
            this.ttlMillis = ttlMillis;
        }

        public long id() {
            return id;
        }

        /** Returns when the session expires if it is not used again. Avoids overflow if the lifetime is very long. */
        private long expiryMillis() {
            long expiry = lastTimeMillis + ttlMillis;
            return expiry < lastTimeMillis ? Long.MAX_VALUE : expiry;
        }

        /** Returns the sequence number of the last applied command. */
        public long lastSequence() {
            return lastSequence;
        }

        /**
         * Returns whether this command is the next one to apply, apart from commands that the owner no longer waits
         * for.
         */
        public boolean isNext(long sequence, long floor) {
            return isNext(lastSequence, sequence, floor);
        }

        /** Returns the same for any last applied sequence number. */
        public static boolean isNext(long lastSequence, long sequence, long floor) {
            return sequence > lastSequence && sequence <= Math.max(lastSequence + 1, floor);
        }

        /** Returns the stored replies to the last commands, in order. */
        public List<Reply> replies() {
            return replies.toList();
        }

        int replyCount() {
            return replies.size();
        }

        public void applied(long sequence, Reply reply) {
            if (sequence != lastSequence + 1) {
                forgetAll();
            }
            lastSequence = sequence;
            store(reply);
        }

        public void forgetBelow(long floor) {
            while (!replies.isEmpty() && lastSequence - replies.size() + 1 < floor) {
                forgetFirst();
            }
        }

        private void store(Reply reply) {
            long bytes = reply.heapBytes();
            while (!memory.tryAdd(bytes)) {
                long limit = memory.limitFor(bytes);
                if (bytes > limit) {
                    // The stored replies must end with that of the last command.
                    forgetAll();
                    return;
                }
                displaced(bytes, limit).forgetFirst();
            }
            replies.add(reply);
            replyBytes += bytes;
            if (!isHolder) {
                isHolder = holders.add(this);
            }
        }

        /** Returns the session that loses a reply. Other live sessions lose none to one that takes half of the limit. */
        private Session displaced(long bytes, long limit) {
            for (Iterator<Session> all = holders.iterator(); all.hasNext(); ) {
                Session other = all.next();
                if (other.replies.isEmpty()) {
                    other.leaveHolders();
                    all.remove();
                } else if (other.id != id) {
                    boolean isGreedy = !replies.isEmpty() && replyBytes + bytes > limit / 2;
                    return isGreedy && timeMillis - other.lastTimeMillis < LIVE_MILLIS ? this : other;
                }
            }
            return this;
        }

        /** An empty queue keeps the array of its largest size, so it is replaced. */
        private void leaveHolders() {
            isHolder = false;
            replies = new StoredReplies();
        }

        private void forgetFirst() {
            long bytes = replies.removeFirst();
            replyBytes -= bytes;
            memory.remove(bytes);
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
    public long advanceTo(long stampedMillis, LongConsumer onExpired) {
        if (stampedMillis > timeMillis) {
            timeMillis = stampedMillis;
        }
        if (timeMillis >= checkAtMillis) {
            expire(onExpired);
        }
        memory.trim();
        return timeMillis;
    }

    private void expire(LongConsumer onExpired) {
        while (!holders.isEmpty() && timeMillis - holders.first().lastTimeMillis >= REPLY_MILLIS_MAX) {
            forgetReplies(holders.first());
        }
        if (!byExpiry.isEmpty() && timeMillis >= byExpiry.first().expiryMillis()) {
            // The state machine sees this order, so it must never change.
            List<Session> expired = byExpiry.stream()
                    .takeWhile(session -> timeMillis >= session.expiryMillis())
                    .sorted(BY_ID)
                    .toList();
            expired.forEach(session -> onExpired.accept(remove(session)));
        }
        while (byId.size() > SESSIONS_MAX) {
            onExpired.accept(remove(byUse.first()));
        }
        // A session that is used or gets a reply later is due later.
        long oldestUse = holders.isEmpty() ? timeMillis : holders.first().lastTimeMillis;
        checkAtMillis = Math.min(
                oldestUse + REPLY_MILLIS_MAX,
                byExpiry.isEmpty() ? Long.MAX_VALUE : byExpiry.first().expiryMillis());
    }

    /** Removes the session with the nonce of this request. Returns its id if it existed. */
    public Optional<Long> close(OpenSession request) {
        return Optional.ofNullable(byNonce.get(Nonce.of(request))).map(this::remove);
    }

    private long remove(Session session) {
        forgetReplies(session);
        byId.remove(session.id);
        byNonce.remove(session.nonce);
        byUse.remove(session);
        byExpiry.remove(session);
        noteCount();
        return session.id;
    }

    /** Returns a task that deletes the replies which are stored now, and keeps later ones. */
    public Runnable markReplies() {
        Map<Long, Long> marks = new TreeMap<>();
        holders.forEach(session -> marks.put(session.id, session.lastSequence));
        return () -> marks.forEach((id, last) -> find(id).ifPresent(session -> session.forgetBelow(last + 1)));
    }

    /** Deletes the stored replies of all sessions. */
    public void forgetReplies() {
        while (!holders.isEmpty()) {
            forgetReplies(holders.first());
        }
        memory.trim();
    }

    private void forgetReplies(Session session) {
        session.forgetAll();
        session.leaveHolders();
        holders.remove(session);
    }

    /** Continues with ids that no earlier history has reached, unless it opened a session in each microsecond. */
    public void skipIdsOfEarlierHistories(long wallMillis) {
        next = Math.max(next, TimeUnit.MILLISECONDS.toMicros(wallMillis));
    }

    /** Returns the number of sessions. Any thread. */
    public int count() {
        return byNonce.size();
    }

    /** Returns the log time in milliseconds. */
    public long timeMillis() {
        return timeMillis;
    }

    /** Opens a session. Returns the existing one if the same request was applied before. */
    public Session open(OpenSession request) {
        Nonce nonce = Nonce.of(request);
        Session session = byNonce.get(nonce);
        if (session == null) {
            session = new Session(next++, nonce, Math.max(1, request.getTtlMillis()));
            session.lastTimeMillis = timeMillis;
            add(session);
        }
        return touch(session);
    }

    /** Returns the session if it has not expired, and marks it as used. */
    public Optional<Session> use(long id) {
        Session session = only != null && only.id == id ? only : byId.get(id);
        return session == null ? Optional.empty() : Optional.of(touch(session));
    }

    /** Returns the session if it has not expired, without marking it as used. */
    public Optional<Session> find(long id) {
        return Optional.ofNullable(byId.get(id));
    }

    private void add(Session session) {
        byId.put(session.id, session);
        byNonce.put(session.nonce, session);
        byUse.add(session);
        byExpiry.add(session);
        noteCount();
    }

    private void noteCount() {
        only = byUse.size() == 1 ? byUse.first() : null;
        checkAtMillis = Long.MIN_VALUE;
    }

    private Session touch(Session session) {
        if (only != null) {
            session.lastTimeMillis = timeMillis;
        } else if (session.lastTimeMillis != timeMillis) {
            byUse.remove(session);
            byExpiry.remove(session);
            holders.remove(session);
            session.lastTimeMillis = timeMillis;
            byUse.add(session);
            byExpiry.add(session);
            session.isHolder = !session.replies.isEmpty() && holders.add(session);
        }
        return session;
    }

    public SnapshotHeader capture() {
        SnapshotHeader.Builder header =
                SnapshotHeader.newBuilder().setTimeMillis(timeMillis).setNextSession(next);
        for (Session session : byId.values()) {
            List<Reply> replies = session.replies();
            header.addSessions(SessionState.newBuilder()
                    .setId(session.id)
                    .setNonceHigh(session.nonce.high())
                    .setNonceLow(session.nonce.low())
                    .setTtlMillis(session.ttlMillis)
                    .setLastTimeMillis(session.lastTimeMillis)
                    .setLastSequence(session.lastSequence)
                    .addAllReplies(toByteStrings(replies))
                    .addAllRejections(rejections(replies)));
        }
        return header.build();
    }

    public void restore(SnapshotHeader header) {
        forgetReplies();
        byId.clear();
        byNonce.clear();
        byUse.clear();
        byExpiry.clear();
        noteCount();
        timeMillis = header.getTimeMillis();
        next = header.getNextSession();
        for (SessionState state : header.getSessionsList()) {
            Nonce nonce = new Nonce(state.getNonceHigh(), state.getNonceLow());
            Session session = new Session(state.getId(), nonce, state.getTtlMillis());
            session.lastTimeMillis = state.getLastTimeMillis();
            session.lastSequence = state.getLastSequence();
            Set<Integer> rejections = new HashSet<>(state.getRejectionsList());
            for (int i = 0; i < state.getRepliesCount(); i++) {
                session.store(new Reply(Bytes.wrap(state.getReplies(i).toByteArray()), rejections.contains(i)));
            }
            add(session);
        }
    }

    /** Returns the positions of the rejections among the replies, counted from 0. */
    private static List<Integer> rejections(List<Reply> replies) {
        return IntStream.range(0, replies.size())
                .filter(place -> replies.get(place).isRejection())
                .boxed()
                .toList();
    }

    private static Iterable<ByteString> toByteStrings(List<Reply> replies) {
        return () -> replies.stream()
                .map(reply -> UnsafeByteOperations.unsafeWrap(reply.bytes().asByteBuffer()))
                .iterator();
    }
}
