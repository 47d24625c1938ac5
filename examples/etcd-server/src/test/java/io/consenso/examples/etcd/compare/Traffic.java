// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.compare;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** The requests of a comparison: single random ones, and between them episodes that chance would not produce. */
final class Traffic {
    private static final int REQUEST_BYTES_MAX = 1536 << 10;
    private static final int MESSAGE_BYTES_MAX = 2 << 20;
    private static final int OPERATIONS_MAX = 128;
    private static final long OWN_LEASE = 77;
    private static final ByteString LARGE = RandomRequests.bytes("large");

    private final Comparison both;
    private final RandomRequests draw;
    private final RandomGenerator random;

    Traffic(Comparison both, RandomGenerator random) {
        this.both = both;
        this.random = random;
        draw = both.draw;
    }

    /** Sends at least so many requests, and each episode at least once. */
    void run(int requests, int requestsPerEpisode) {
        List<Runnable> episodes = List.of(
                this::operationLimits,
                () -> largeDelete(false, random.nextBoolean()),
                this::shortLeases,
                () -> largeDelete(true, random.nextBoolean()),
                this::sizeLimits,
                () -> largeDelete(random.nextBoolean(), true));
        for (int round = 0; round < episodes.size() || both.coverage.requests() < requests; round++) {
            for (int i = 1; i <= requestsPerEpisode; i++) {
                both.send(draw.oneIn(20) ? draw.watch() : draw.oneIn(70) ? draw.compaction() : draw.next());
                if (i % 200 == 0) {
                    both.cancelSomeWatchers();
                }
            }
            both.cancelSomeWatchers();
            episodes.get(round % episodes.size()).run();
            if (round % 10 == 9) {
                System.out.println(both.coverage.requests() + " requests have got the same answers");
            }
        }
        both.comparePeriodicProgress();
        both.endWatchers();
    }

    /** Deletes more keys than one command marks. The next requests follow at once, while most are only hidden. */
    private void largeDelete(boolean byLease, boolean compacts) {
        if (compacts) {
            both.endWatchers();
        }
        int count = random.nextInt(1_001, 3_500);
        long lease = draw.lease();
        Message grant = LeaseGrantRequest.newBuilder()
                .setID(lease)
                .setTTL(RandomRequests.TTL)
                .build();
        both.send(grant);
        for (int first = 0; first < count; first += OPERATIONS_MAX) {
            both.send(RandomRequests.transactionOf(IntStream.range(first, Math.min(count, first + OPERATIONS_MAX))
                    .mapToObj(i -> put(RandomRequests.bulkKey(i))
                            .setLease(byLease || i % 3 == 0 ? lease : 0)
                            .build())
                    .toList()));
        }
        draw.bulk = count;
        DeleteRangeRequest delete = DeleteRangeRequest.newBuilder()
                .setKey(RandomRequests.bulkKey(0))
                .setRangeEnd(RandomRequests.bulkKey(count))
                .setPrevKv(draw.oneIn(3))
                .build();
        // The requests are drawn for the revision that the delete will have.
        long deletedAt = ++draw.revision;
        List<Message> burst = new ArrayList<>();
        RangeRequest tail = RangeRequest.newBuilder()
                .setKey(RandomRequests.bulkKey(count - 20))
                .setRangeEnd(delete.getRangeEnd())
                .build();
        if (byLease) {
            burst.addAll(List.of(LeaseRevokeRequest.newBuilder().setID(lease).build(), grant));
        } else {
            RangeRequest read = draw.range().toBuilder()
                    .setKey(RandomRequests.bulkKey(count - 20))
                    .clearRevision()
                    .build();
            DeleteRangeRequest last =
                    delete.toBuilder().setKey(RandomRequests.bulkKey(count - 5)).build();
            DeleteRangeRequest most = delete.toBuilder()
                    .setRangeEnd(RandomRequests.bulkKey(count - 2))
                    .build();
            burst.add(draw.oneIn(2) ? delete : RandomRequests.transactionOf(List.of(most, read, last, tail)));
        }
        burst.add(tail);
        burst.addAll(followers(deletedAt, compacts));
        draw.revision--;
        both.sendAll(burst);
        both.coverage.count(byLease ? Coverage.Situation.LARGE_REVOCATION : Coverage.Situation.LARGE_DELETE);
        both.send(delete);
        draw.bulk = 0;
        both.cancelSomeWatchers();
    }

    private List<Message> followers(long deletedAt, boolean compacts) {
        List<Message> burst = new ArrayList<>();
        long compacted = draw.compacted;
        int compactionAt = compacts ? random.nextInt(3) : -1;
        for (int i = 0; i < 12; i++) {
            if (i == compactionAt) {
                burst.add(put(RandomRequests.bulkKey(draw.bulk - 1))
                        .setPrevKv(true)
                        .build());
                draw.compacted = deletedAt + random.nextInt(-1, 2);
                burst.add(CompactionRequest.newBuilder()
                        .setRevision(draw.compacted)
                        .build());
                both.coverage.count(Coverage.Situation.COMPACTION_BEHIND_A_LARGE_DELETE);
            } else {
                burst.add(
                        i > compactionAt && draw.oneIn(4)
                                ? draw.watch(deletedAt + random.nextInt(-1, 2))
                                : draw.next());
            }
        }
        draw.compacted = compacted;
        return burst;
    }

    private void shortLeases() {
        for (long ttl : List.of(Long.MIN_VALUE, -1L, 0L, 1L, 2L, 3L)) {
            both.send(
                    LeaseGrantRequest.newBuilder().setID(OWN_LEASE).setTTL(ttl).build());
            both.revoke(OWN_LEASE, OWN_LEASE);
        }
        both.send(LeaseGrantRequest.newBuilder().setTTL(RandomRequests.TTL).build());
    }

    /** A nested transaction may have the operations that the longest list of its parent leaves. */
    private void operationLimits() {
        RequestOp read =
                RandomRequests.operation(RangeRequest.newBuilder().setKey(LARGE).build());
        Compare compare = Compare.newBuilder().setKey(LARGE).build();
        for (int count = OPERATIONS_MAX; count <= OPERATIONS_MAX + 1; count++) {
            int outer = random.nextInt(1, OPERATIONS_MAX);
            TxnRequest inner = TxnRequest.newBuilder()
                    .addAllSuccess(Collections.nCopies(count - outer, read))
                    .build();
            both.send(TxnRequest.newBuilder()
                    .addAllCompare(Collections.nCopies(count, compare))
                    .build());
            both.send(TxnRequest.newBuilder()
                    .addAllSuccess(Collections.nCopies(count, read))
                    .build());
            both.send(TxnRequest.newBuilder()
                    .addAllFailure(Collections.nCopies(count, read))
                    .build());
            both.send(RandomRequests.transactionOf(List.of(inner)).toBuilder()
                    .addAllCompare(Collections.nCopies(outer, compare))
                    .build());
        }
        Message nested = put(RandomRequests.bytes("a")).setPrevKv(true).build();
        for (int depth = random.nextInt(30, 48); depth > 0; depth--) {
            nested = RandomRequests.transactionOf(List.of(nested));
        }
        both.send(nested);
        both.send(DeleteRangeRequest.getDefaultInstance());
    }

    private void sizeLimits() {
        Function<ByteString, Message> put = value -> put(LARGE).setValue(value).build();
        Function<ByteString, Message> range =
                key -> RangeRequest.newBuilder().setKey(key).build();
        Function<ByteString, Message> delete =
                key -> DeleteRangeRequest.newBuilder().setKey(key).build();
        Function<ByteString, Message> transaction = put.andThen(one -> RandomRequests.transactionOf(List.of(one)));
        both.exceptions.count(Exceptions.Kind.NOT_SENT_SIZE_AT_THE_LIMIT);
        both.send(sized(REQUEST_BYTES_MAX - 18, random.nextBoolean() ? put : transaction));
        for (Function<ByteString, Message> kind : List.of(put, delete, transaction)) {
            both.send(sized(REQUEST_BYTES_MAX - 14, kind));
        }
        both.send(sized(MESSAGE_BYTES_MAX, put));
        both.send(sized(MESSAGE_BYTES_MAX + 1, put));
        both.send(sized(
                MESSAGE_BYTES_MAX,
                random.nextBoolean() ? range : range.andThen(one -> RandomRequests.transactionOf(List.of(one)))));
        // The size is the last thing that etcd checks.
        Message twin = put(LARGE).build();
        both.send(sized(MESSAGE_BYTES_MAX, put.andThen(one -> RandomRequests.transactionOf(List.of(one, twin)))));
        both.send(DeleteRangeRequest.newBuilder().setKey(LARGE).setPrevKv(true).build());
    }

    private static Message sized(int bytes, Function<ByteString, Message> request) {
        int overhead = request.apply(ByteString.copyFrom(new byte[1 << 20])).getSerializedSize() - (1 << 20);
        Message sized = request.apply(ByteString.copyFrom(new byte[bytes - overhead]));
        assertThat(sized.getSerializedSize()).isEqualTo(bytes);
        return sized;
    }

    private static PutRequest.Builder put(ByteString key) {
        return PutRequest.newBuilder().setKey(key).setValue(key);
    }
}
