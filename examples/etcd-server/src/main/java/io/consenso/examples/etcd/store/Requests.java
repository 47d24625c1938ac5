// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The rules for requests that do not depend on the state. They are those of etcd with its default limits. */
public final class Requests {
    /** The maximum length of a request that writes. */
    public static final int BYTES_MAX = 1536 << 10;

    /** etcd counts its own envelope, which has this length or a byte more. */
    private static final int ENVELOPE_BYTES = 17;

    private static final int OPERATIONS_MAX = 128;

    /** Protocol Buffers could not read the reply of a transaction that is nested more deeply. */
    private static final int DEPTH_MAX = 48;

    private Requests() {}

    /** Throws {@code Rejected} if etcd refuses the request without looking at its keys. */
    public static void requireValid(Message request) {
        if (request instanceof TxnRequest transaction) {
            requireValid(transaction, OPERATIONS_MAX, 1);
            Writes.of(transaction.getSuccessList());
            Writes.of(transaction.getFailureList());
        } else {
            requireValidOperation(request);
        }
        EtcdError.REQUEST_TOO_LARGE.throwIf(
                request.getSerializedSize() + ENVELOPE_BYTES > BYTES_MAX && !onlyReads(request));
    }

    private static void requireValidOperation(Message request) {
        switch (request) {
            case PutRequest put -> {
                EtcdError.EMPTY_KEY.throwIf(put.getKey().isEmpty());
                EtcdError.VALUE_PROVIDED.throwIf(
                        put.getIgnoreValue() && !put.getValue().isEmpty());
                EtcdError.LEASE_PROVIDED.throwIf(put.getIgnoreLease() && put.getLease() != 0);
            }
            case RangeRequest range -> {
                EtcdError.EMPTY_KEY.throwIf(range.getKey().isEmpty());
                EtcdError.INVALID_SORT.throwIf(range.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
                        || range.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED);
            }
            case DeleteRangeRequest delete ->
                EtcdError.EMPTY_KEY.throwIf(delete.getKey().isEmpty());
            default -> {}
        }
    }

    private static void requireValid(TxnRequest request, int operationsMax, int depth) {
        int count = Math.max(request.getCompareCount(), Math.max(request.getSuccessCount(), request.getFailureCount()));
        EtcdError.TOO_MANY_OPERATIONS.throwIf(count > operationsMax || depth > DEPTH_MAX);
        request.getCompareList()
                .forEach(compare -> EtcdError.EMPTY_KEY.throwIf(compare.getKey().isEmpty()));
        operations(request).forEach(operation -> {
            switch (operation.getRequestCase()) {
                case REQUEST_RANGE -> requireValidOperation(operation.getRequestRange());
                case REQUEST_PUT -> requireValidOperation(operation.getRequestPut());
                case REQUEST_DELETE_RANGE -> requireValidOperation(operation.getRequestDeleteRange());
                case REQUEST_TXN -> requireValid(operation.getRequestTxn(), operationsMax - count, depth + 1);
                case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.rejection();
            }
        });
    }

    /** Returns whether the request is a range, or a transaction that has only ranges. */
    public static boolean onlyReads(Message request) {
        return request instanceof RangeRequest
                || (request instanceof TxnRequest txn && operations(txn).allMatch(RequestOp::hasRequestRange));
    }

    /** Returns whether all ranges of a transaction accept an old state. */
    public static boolean isSerializable(TxnRequest request) {
        // Unlike etcd, this answers a transaction of only comparisons from the current state.
        return operations(request).findAny().isPresent()
                && operations(request)
                        .allMatch(operation -> operation.getRequestRange().getSerializable());
    }

    private static Stream<RequestOp> operations(TxnRequest request) {
        return Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream());
    }

    /**
     * The keys that a branch may write. It must not put a key twice, or put a key that it deletes.
     *
     * @param deletes the ends of ranges that do not overlap, by their first keys
     */
    private record Writes(Set<ByteString> puts, NavigableMap<ByteString, ByteString> deletes) {
        static Writes of(List<RequestOp> branch) {
            Writes all = new Writes(new HashSet<>(), new TreeMap<>(KeyRange.ORDER));
            branch.stream()
                    .filter(RequestOp::hasRequestDeleteRange)
                    .map(RequestOp::getRequestDeleteRange)
                    .map(delete -> new KeyRange(delete.getKey(), delete.getRangeEnd()))
                    // etcd lets a put pass that follows the delete of an open range.
                    .filter(range -> !range.isOpen() && !range.isEmpty())
                    .forEach(range -> all.delete(
                            range.key(), range.isSingle() ? range.key().concat(KeyRange.OPEN) : range.end()));
            branch.stream().filter(RequestOp::hasRequestTxn).forEach(nested -> all.add(nested.getRequestTxn()));
            branch.stream()
                    .filter(RequestOp::hasRequestPut)
                    .forEach(put -> all.add(put.getRequestPut().getKey()));
            return all;
        }

        /** Only one branch runs, so both may put the same key. */
        private void add(TxnRequest nested) {
            Writes then = of(nested.getSuccessList());
            Writes otherwise = of(nested.getFailureList());
            then.puts.addAll(otherwise.puts);
            then.puts.forEach(this::add);
            then.deletes.forEach(this::delete);
            otherwise.deletes.forEach(this::delete);
        }

        private void delete(ByteString from, ByteString until) {
            ByteString first = rangeWith(from).getKey();
            ByteString end = rangeWith(until).getValue();
            deletes.subMap(first, end).clear();
            deletes.put(first, end);
        }

        /** Returns the deleted range that has this key, or else an empty range at the key. */
        private Map.Entry<ByteString, ByteString> rangeWith(ByteString key) {
            Map.Entry<ByteString, ByteString> range = deletes.floorEntry(key);
            return range != null && KeyRange.ORDER.compare(key, range.getValue()) < 0 ? range : Map.entry(key, key);
        }

        private void add(ByteString key) {
            EtcdError.DUPLICATE_KEY.throwIf(
                    !puts.add(key) || !rangeWith(key).getValue().equals(key));
        }
    }
}
