// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.runtime.proto.OpenSession;
import io.consenso.spi.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the session table (Ongaro, dissertation, section 6.3). */
final class SessionsTest {
    private static final Reply MEGABYTE = Reply.of(Bytes.wrap(new byte[1 << 20]));

    private final Sessions sessions = newSessions();

    private static Sessions newSessions() {
        return sessionsIn(MemoryBudget.of(1L << 40));
    }

    private static Sessions sessionsIn(MemoryBudget budget) {
        return new Sessions(new ReplyMemory(budget.open(MemoryBudget.Use.STORED_REPLIES)));
    }

    private static void addMegabytes(Sessions.Session session, int count) {
        for (int i = 0; i < count; i++) {
            session.applied(session.lastSequence() + 1, MEGABYTE);
        }
    }

    @Test
    void repliesOfIdleSessionsMakeRoomForThoseOfALiveOne() {
        for (int i = 1; i <= 15; i++) {
            sessions.advanceTo(i, _ -> {});
            addMegabytes(sessions.open(request(i, 1_000_000)), 1);
        }
        sessions.advanceTo(15 + Sessions.LIVE_MILLIS, _ -> {});
        Sessions.Session live = sessions.open(request(16, 1_000_000));
        addMegabytes(live, 14);

        assertThat(live.replyCount()).isEqualTo(14);
        assertThat(sessions.find(14).orElseThrow().replyCount()).isZero();
        assertThat(sessions.find(15).orElseThrow().replyCount()).isEqualTo(1);
    }

    @Test
    void oneSessionDoesNotDisplaceOtherLiveOnes() {
        Sessions.Session modest = sessions.open(request(1, 1000));
        addMegabytes(modest, 1);
        Sessions.Session greedy = sessions.open(request(2, 1000));
        addMegabytes(greedy, 20);
        assertThat(greedy.replyCount()).isEqualTo(14);

        greedy.applied(21, Reply.of(Bytes.wrap(new byte[(int) ReplyMemory.BYTES_MAX])));
        assertThat(greedy.replyCount()).isZero();
        assertThat(modest.replyCount()).isEqualTo(1);
    }

    @Test
    void allGroupsOfANodeShareItsBudget() {
        MemoryBudget budget = MemoryBudget.of(100 << 20);
        long stored = 0;
        for (int group = 0; group < 10; group++) {
            Sessions.Session session = sessionsIn(budget).open(request(1, 1000));
            addMegabytes(session, 8);
            stored += session.replyCount() * MEGABYTE.heapBytes();
            session.applied(9, Reply.of(Bytes.ofLong(9)));
            assertThat(session.replies()).endsWith(Reply.of(Bytes.ofLong(9)));
        }
        assertThat(stored).isBetween(1L, budget.bytesMax(MemoryBudget.Use.STORED_REPLIES) + MEGABYTE.heapBytes());
    }

    @Test
    void aStoredReplyDoesNotKeepTheArrayOfItsEntry() {
        byte[] entry = {1, 2, 3};
        Sessions.Session session = sessions.open(request(1, 1000));
        session.applied(1, Reply.of(Bytes.wrap(entry, 1, 1)));
        entry[1] = 0;
        assertThat(session.replies()).containsExactly(Reply.of(Bytes.of((byte) 2)));
    }

    /** Released builds call the state machine in this order. */
    @Test
    void sessionsThatExpireTogetherEndInTheOrderOfTheirIds() {
        for (long ttlMillis : new long[] {30, 10, 50, 20}) {
            sessions.open(request(ttlMillis, ttlMillis));
        }
        List<Long> expired = new ArrayList<>();
        sessions.advanceTo(40, expired::add);
        assertThat(expired).containsExactly(1L, 2L, 4L);
    }

    @Test
    void aClosedSessionNeitherExpiresNorReturns() {
        long id = sessions.open(request(1, 10)).id();
        assertThat(sessions.close(request(2, 10))).isEmpty();
        assertThat(sessions.close(request(1, 10))).contains(id);
        List<Long> expired = new ArrayList<>();
        sessions.advanceTo(100, expired::add);
        assertThat(expired).isEmpty();
        assertThat(sessions.count()).isZero();
        assertThat(sessions.open(request(1, 10)).id()).isNotEqualTo(id);
    }

    @Test
    void repeatedRequestOpensOneSession() {
        long id = sessions.open(request(1, 1000)).id();
        assertThat(sessions.open(request(1, 1000)).id()).isEqualTo(id);
        assertThat(sessions.open(request(2, 1000)).id()).isNotEqualTo(id);
    }

    @Test
    void commandIsAppliedOnceAndInOrder() {
        Sessions.Session session = sessions.open(request(1, 1000));
        assertThat(session.isNext(1, 1)).isTrue();
        session.applied(1, Reply.of(Bytes.ofLong(10)));
        assertThat(session.isNext(1, 1)).as("a repetition").isFalse();
        assertThat(session.isNext(3, 1)).as("a gap").isFalse();
        assertThat(session.isNext(3, 3))
                .as("a gap that the owner has given up on")
                .isTrue();
        session.applied(3, Reply.of(Bytes.ofLong(30)));
        assertThat(session.isNext(2, 3)).as("given up and late").isFalse();
    }

    @Test
    void repliesAreKeptUntilTheFloorPassesThem() {
        Sessions.Session session = sessions.open(request(1, 1000));
        for (int i = 1; i <= 4; i++) {
            session.applied(i, Reply.of(Bytes.ofLong(i)));
        }
        session.forgetBelow(3);
        assertThat(session.replies()).containsExactly(Reply.of(Bytes.ofLong(3)), Reply.of(Bytes.ofLong(4)));
    }

    @Test
    void logTimeNeverDecreasesAndExpiresIdleSessions() {
        List<Long> expired = new ArrayList<>();
        assertThat(sessions.advanceTo(5_000, expired::add)).isEqualTo(5_000);
        assertThat(sessions.advanceTo(4_000, expired::add)).isEqualTo(5_000);
        long idle = sessions.open(request(1, 100)).id();
        long used = sessions.open(request(2, 100)).id();
        sessions.advanceTo(5_060, expired::add);
        assertThat(sessions.use(used)).isPresent();
        sessions.advanceTo(5_100, expired::add);
        assertThat(sessions.find(idle)).isEmpty();
        assertThat(sessions.find(used)).isPresent();
        sessions.advanceTo(5_160, expired::add);
        assertThat(sessions.find(used)).isEmpty();
        assertThat(expired).containsExactly(idle, used);
    }

    @Test
    void longestIdleSessionsExpireIfThereAreTooMany() {
        long first = sessions.open(request(1, Long.MAX_VALUE)).id();
        sessions.advanceTo(1, _ -> {});
        for (int i = 2; i <= Sessions.SESSIONS_MAX; i++) {
            sessions.open(request(i, Long.MAX_VALUE));
        }
        sessions.advanceTo(2, _ -> {});
        sessions.use(first);
        Sessions restored = newSessions();
        restored.restore(sessions.capture());
        for (Sessions table : List.of(sessions, restored)) {
            table.open(request(-1, Long.MAX_VALUE));
            table.open(request(-2, Long.MAX_VALUE));
            List<Long> expired = new ArrayList<>();
            table.advanceTo(2, expired::add);
            assertThat(expired).containsExactly(first + 1, first + 2);
            assertThat(table.find(first)).isPresent();
            assertThat(table.capture().getSessionsCount()).isEqualTo(Sessions.SESSIONS_MAX);
        }
    }

    @Test
    void snapshotContainsAllSessions() {
        sessions.advanceTo(7_000, _ -> {});
        Sessions.Session session = sessions.open(request(1, 100));
        List<Reply> replies =
                List.of(Reply.of(Bytes.ofUtf8("one")), Reply.rejection(Bytes.ofUtf8("two")), Reply.of(Bytes.EMPTY));
        for (int i = 0; i < replies.size(); i++) {
            session.applied(i + 1, replies.get(i));
        }
        Sessions restored = newSessions();
        restored.open(request(9, 1));
        restored.restore(sessions.capture());
        assertThat(restored.capture()).isEqualTo(sessions.capture());
        assertThat(restored.open(request(1, 100)).replies()).isEqualTo(replies);
        assertThat(restored.advanceTo(0, _ -> {})).isEqualTo(7_000);
        restored.advanceTo(7_100, _ -> {});
        assertThat(restored.find(session.id())).isEmpty();
    }

    @Test
    void repliesAreLimitedInBytesAndTheNewestAreKept() {
        Bytes reply = Bytes.wrap(new byte[1 << 20]);
        Sessions.Session first = sessions.open(request(1, 1000));
        Sessions.Session second = sessions.open(request(2, 1000));
        for (int i = 1; i <= 40; i++) {
            first.applied(i, Reply.of(reply));
            second.applied(i, Reply.of(Bytes.ofLong(i)));
        }
        assertThat(sessions.capture().getSerializedSize()).isLessThanOrEqualTo((int) ReplyMemory.BYTES_MAX);
        assertThat(first.replies()).hasSize(15);
        assertThat(first.lastSequence()).isEqualTo(40);
    }

    @Test
    void repliesExpireAfterAMinute() {
        Sessions.Session session = sessions.open(request(1, 1_000_000));
        session.applied(1, Reply.of(Bytes.ofUtf8("one")));
        sessions.advanceTo(Sessions.REPLY_MILLIS_MAX - 1, _ -> {});
        assertThat(session.replies()).hasSize(1);
        sessions.advanceTo(Sessions.REPLY_MILLIS_MAX, _ -> {});
        assertThat(session.replies()).isEmpty();
        assertThat(session.isNext(1, 1)).as("still applied once").isFalse();
    }

    /**
     * With enough memory, the table depends only on the log. A replica that started from a snapshot must remove the same replies and
     * sessions as one that did not.
     */
    @Test
    @Tag("long")
    void restoredTableExpiresTheSameAsTheOriginal() {
        Random random = new Random(1);
        Sessions restored = newSessions();
        long time = 0;
        for (int i = 0; i < 3_000; i++) {
            time += random.nextInt(20) == 0 ? random.nextInt(100_000) : random.nextInt(100);
            int nonce = random.nextInt(5);
            int size = random.nextInt(3) == 0 ? 2 << 20 : 10;
            for (Sessions table : List.of(sessions, restored)) {
                table.advanceTo(time, _ -> {});
                Sessions.Session session = table.open(request(nonce, 50_000 + 20_000 * nonce));
                session.forgetBelow(session.lastSequence() - 10);
                session.applied(session.lastSequence() + 1, Reply.of(Bytes.wrap(new byte[size])));
            }
            if (i % 50 == 0) {
                assertThat(restored.capture().equals(sessions.capture()))
                        .as("step %s", i)
                        .isTrue();
                restored = newSessions();
                restored.restore(sessions.capture());
            }
        }
    }

    private static OpenSession request(long nonce, long ttlMillis) {
        return OpenSession.newBuilder()
                .setNonceHigh(nonce)
                .setTtlMillis(ttlMillis)
                .build();
    }
}
