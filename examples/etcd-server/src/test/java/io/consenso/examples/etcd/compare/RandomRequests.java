// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.compare;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Draws requests over few keys, values and leases, so that they meet. About a fifth of them fail. */
final class RandomRequests {
    static final ByteString OPEN = bytes("\0");
    static final int TARGET_LEASE = 4;
    static final int WATCH_ID = 7;
    static final long TTL_MAX = 9_000_000_000L;

    /** Longer than any run, so that no lease ends by itself. */
    static final long TTL = 100_000;

    private static final int COMPARED_LEASE = 8;
    private static final int FRAGMENT = 8;
    private static final List<String> KEYS = List.of(
            "\0",
            "\0\0",
            "\0\1",
            "\1",
            "a",
            "a\0",
            "a\0\0",
            "a\0b",
            "a/1",
            "a/2",
            "a/3",
            "a\377",
            "b",
            "b/1",
            "b/2",
            "c",
            "n",
            "z",
            "\177",
            "\200",
            "\303\244",
            "\377",
            "\377\0",
            "\377\377");
    private static final List<String> VALUES = List.of("", "\0", "1", "2", "10", "x", "xy", "\200", "\377");
    private static final List<Long> LEASES = List.of(1L, 2L, 3L, 256L, -1L, Long.MAX_VALUE, Long.MIN_VALUE);

    private final RandomGenerator random;
    private final Exceptions exceptions;

    /** What etcd has answered last. */
    long revision = 1;

    long compacted = -1;

    /** While this is positive, most keys are among so many {@linkplain #bulkKey keys of a large delete}. */
    int bulk;

    RandomRequests(RandomGenerator random, Exceptions exceptions) {
        this.random = random;
        this.exceptions = exceptions;
    }

    static ByteString bytes(String latin1) {
        return ByteString.copyFrom(latin1, StandardCharsets.ISO_8859_1);
    }

    static ByteString bulkKey(int number) {
        return bytes("m/" + (10_000 + number));
    }

    boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Returns a request for keys or leases. */
    Message next() {
        int kind = random.nextInt(100);
        if (kind < 26) {
            return range();
        } else if (kind < 52) {
            return put();
        } else if (kind < 57) {
            return delete();
        } else if (kind < 87) {
            return transaction();
        } else if (kind < 92) {
            long ttl = oneIn(3) ? oneOf(List.of(TTL_MAX, TTL_MAX + 1, Long.MAX_VALUE)) : TTL + random.nextInt(100);
            return LeaseGrantRequest.newBuilder().setID(lease()).setTTL(ttl).build();
        }
        long id = oneIn(10) ? 0 : lease();
        if (kind < 94) {
            return LeaseRevokeRequest.newBuilder().setID(id).build();
        } else if (kind < 96) {
            return LeaseKeepAliveRequest.newBuilder().setID(id).build();
        }
        return kind < 99
                ? LeaseTimeToLiveRequest.newBuilder()
                        .setID(id)
                        .setKeys(!oneIn(4))
                        .build()
                : Empty.getDefaultInstance();
    }

    long lease() {
        return oneOf(LEASES);
    }

    private ByteString key() {
        if (bulk > 0 && !oneIn(5)) {
            // The last keys stay unmarked longest.
            return bulkKey(oneIn(3) ? random.nextInt(bulk) : bulk - 1 - random.nextInt(8));
        }
        return oneIn(60) ? ByteString.EMPTY : bytes(oneOf(KEYS));
    }

    private ByteString end(ByteString key) {
        return switch (random.nextInt(8)) {
            case 0, 1 -> OPEN;
            case 2, 3, 4 -> key();
            case 5 -> key.concat(bytes("\377"));
            default -> ByteString.EMPTY;
        };
    }

    private long someRevision() {
        return switch (random.nextInt(12)) {
            case 0 -> revision + 1 + random.nextInt(2);
            case 1 -> compacted - random.nextInt(2);
            case 2 -> oneOf(List.of(-1L, -2L, 1L, Long.MIN_VALUE, Long.MAX_VALUE));
            case 3, 4, 5 -> random.nextLong(Math.max(1, Math.min(compacted, revision)), revision + 1);
            default -> Math.max(1, revision - random.nextInt(bulk > 0 ? 3 : 20));
        };
    }

    private long rarelyRevision() {
        return oneIn(10) ? someRevision() : 0;
    }

    RangeRequest range() {
        ByteString key = key();
        RangeRequest.Builder range = RangeRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(end(key))
                .setRevision(oneIn(3) ? someRevision() : 0)
                .setLimit(
                        oneIn(2)
                                ? 0
                                : oneIn(20)
                                        ? oneOf(List.of(Long.MAX_VALUE, Long.MIN_VALUE, 14L))
                                        : random.nextInt(-1, 6))
                .setSortOrderValue(oneIn(2) ? 0 : random.nextInt(3))
                .setSortTargetValue(oneIn(2) ? 0 : random.nextInt(5))
                .setSerializable(oneIn(4))
                .setKeysOnly(oneIn(5))
                .setCountOnly(oneIn(8))
                .setMinModRevision(rarelyRevision())
                .setMaxModRevision(rarelyRevision())
                .setMinCreateRevision(rarelyRevision())
                .setMaxCreateRevision(rarelyRevision());
        if (range.getKeysOnly() && range.getSortTarget() == RangeRequest.SortTarget.VALUE) {
            // The response does not show which keys are ties, so the range has few enough for a stable sort.
            range.setKey(bytes("a")).setRangeEnd(bytes("c"));
        }
        return range.build();
    }

    PutRequest put() {
        boolean keepsValue = oneIn(12);
        boolean keepsLease = oneIn(12);
        return PutRequest.newBuilder()
                .setKey(key())
                .setValue(bytes(keepsValue && !oneIn(4) ? "" : oneOf(VALUES)))
                .setLease(oneIn(4) ? lease() : 0)
                .setPrevKv(oneIn(2))
                .setIgnoreValue(keepsValue)
                .setIgnoreLease(keepsLease)
                .build();
    }

    private DeleteRangeRequest delete() {
        ByteString key = key();
        return DeleteRangeRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(oneIn(2) ? ByteString.EMPTY : end(key))
                .setPrevKv(oneIn(2))
                .build();
    }

    TxnRequest transaction() {
        while (true) {
            TxnRequest request = transaction(2, oneIn(8));
            if (leaves(request)
                            .noneMatch(leaf ->
                                    leaf.getRequestDeleteRange().getRangeEnd().equals(OPEN))
                    || leaves(request)
                            .map(RequestOp::getRequestPut)
                            .noneMatch(put -> put.getIgnoreValue() || put.getIgnoreLease())) {
                return request;
            }
            exceptions.count(Exceptions.Kind.NOT_SENT_PUT_OF_DELETED_KEY);
        }
    }

    private static Stream<RequestOp> leaves(TxnRequest request) {
        return Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream())
                .flatMap(each -> each.hasRequestTxn() ? leaves(each.getRequestTxn()) : Stream.of(each));
    }

    private TxnRequest transaction(int depth, boolean onlyReads) {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        for (int i = random.nextInt(3); i > 0; i--) {
            request.addCompare(compare());
        }
        for (int i = random.nextInt(5); i > 0; i--) {
            request.addSuccess(operation(depth, onlyReads));
        }
        for (int i = random.nextInt(4); i > 0; i--) {
            request.addFailure(operation(depth, onlyReads));
        }
        return request.build();
    }

    private RequestOp operation(int depth, boolean onlyReads) {
        int kind = onlyReads ? 0 : random.nextInt(depth > 0 ? 20 : 17);
        if (oneIn(300)) {
            return RequestOp.getDefaultInstance();
        }
        return operation(kind < 7 ? range() : kind < 14 ? put() : kind < 17 ? delete() : transaction(depth - 1, false));
    }

    static RequestOp operation(Message request) {
        RequestOp.Builder operation = RequestOp.newBuilder();
        switch (request) {
            case RangeRequest range -> operation.setRequestRange(range);
            case PutRequest put -> operation.setRequestPut(put);
            case DeleteRangeRequest delete -> operation.setRequestDeleteRange(delete);
            default -> operation.setRequestTxn((TxnRequest) request);
        }
        return operation.build();
    }

    static TxnRequest transactionOf(List<? extends Message> requests) {
        return TxnRequest.newBuilder()
                .addAllSuccess(requests.stream().map(RandomRequests::operation).toList())
                .build();
    }

    /** Some have an unknown target or result, or the operand of another target. */
    private Compare compare() {
        ByteString key = key();
        int target = oneIn(40) ? 9 : random.nextInt(5);
        Compare.Builder compare = Compare.newBuilder()
                .setKey(key)
                .setRangeEnd(oneIn(4) ? end(key) : ByteString.EMPTY)
                .setTargetValue(target)
                .setResultValue(oneIn(40) ? 9 : random.nextInt(4));
        switch (oneIn(15) ? random.nextInt(6) : target) {
            case 0 -> compare.setVersion(random.nextInt(-1, 4));
            case 1 -> compare.setCreateRevision(oneIn(3) ? 0 : someRevision());
            case 2 -> compare.setModRevision(oneIn(3) ? 0 : someRevision());
            case 3 -> compare.setValue(bytes(oneOf(VALUES)));
            case TARGET_LEASE ->
                compare.setUnknownFields(
                        field(COMPARED_LEASE, oneIn(3) ? 0 : lease()).build());
            default -> {}
        }
        return compare.build();
    }

    private static UnknownFieldSet.Builder field(int number, long value) {
        return UnknownFieldSet.newBuilder()
                .addField(
                        number,
                        UnknownFieldSet.Field.newBuilder().addVarint(value).build());
    }

    CompactionRequest compaction() {
        long at = oneIn(2) ? someRevision() : oneIn(2) ? revision + 1 : compacted;
        return CompactionRequest.newBuilder()
                .setRevision(at)
                .setPhysical(oneIn(2))
                .build();
    }

    /** Returns the creation of a watcher. It starts at most five revisions ahead. */
    WatchRequest watch() {
        long start =
                oneIn(3) ? 0 : oneIn(4) ? revision + 1 + random.nextInt(5) : Math.min(someRevision(), revision + 5);
        if (start < 0 && compacted <= 0) {
            exceptions.count(Exceptions.Kind.NOT_SENT_NEGATIVE_START);
            start = 0;
        }
        return watch(start);
    }

    WatchRequest watch(long start) {
        ByteString key = oneIn(8) ? ByteString.EMPTY : key();
        WatchCreateRequest.Builder watch = WatchCreateRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(end(key))
                .setStartRevision(start)
                .setPrevKv(oneIn(2))
                .setProgressNotify(oneIn(4))
                .setUnknownFields(field(WATCH_ID, oneIn(2) ? 0 : random.nextInt(1, 6))
                        .mergeFrom(field(FRAGMENT, random.nextInt(2)).build())
                        .build());
        for (int filter = 0; filter < 3; filter++) {
            // At the compacted revision, only the deletes show which puts etcd may have lost with them.
            if (oneIn(5) && !(filter == WatchCreateRequest.FilterType.NODELETE_VALUE && start == compacted)) {
                watch.addFiltersValue(filter);
            }
        }
        return WatchRequest.newBuilder().setCreateRequest(watch).build();
    }
}
