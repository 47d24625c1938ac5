// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import com.google.protobuf.ByteString;
import io.consenso.examples.etcd.proto.Version;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.util.Comparator;
import java.util.PriorityQueue;

/** Answers one {@code RangeRequest}. It keeps only the rows that can still be in the response. */
final class RangeRead {
    /** The value is empty unless it decides the order. */
    private record Found(Row row, ByteString value) {
        int bytes() {
            return row.key().size() + value.size();
        }
    }

    private final Keyspace keys;
    private final RangeRequest request;
    private final long limit;
    private final Comparator<Found> order;
    private final PriorityQueue<Found> kept;
    private long count;
    private long matches;

    private RangeRead(Keyspace keys, RangeRequest request) {
        this.keys = keys;
        this.request = request;
        limit = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
        order = order(request);
        kept = new PriorityQueue<>(order.reversed());
    }

    static RangeResponse answer(Keyspace keys, RangeRequest request) {
        keys.requireReadable(request.getRevision());
        RangeRead read = new RangeRead(keys, request);
        long revision = request.getRevision() > 0 ? request.getRevision() : keys.revision();
        keys.scan(new KeyRange(request.getKey(), request.getRangeEnd()), revision)
                .forEach(read::add);
        return read.response();
    }

    private void add(Row row) {
        count++;
        if (request.getCountOnly() || !isWanted(row.version())) {
            return;
        }
        matches++;
        if (matches > limit && !mayDisplace()) {
            return;
        }
        Found found = new Found(row, isSortedByValue() ? keys.value(row) : ByteString.EMPTY);
        keys.hold(found.bytes());
        kept.add(found);
        if (kept.size() > limit) {
            keys.release(kept.remove().bytes());
        }
    }

    /** Returns whether a row behind the limit can still come first. */
    private boolean mayDisplace() {
        if (request.getSortTarget() == RangeRequest.SortTarget.KEY) {
            return request.getSortOrder() == RangeRequest.SortOrder.DESCEND;
        }
        boolean isFiltered = (request.getMinModRevision()
                        | request.getMaxModRevision()
                        | request.getMinCreateRevision()
                        | request.getMaxCreateRevision())
                != 0;
        // Without an order and a filter, etcd sorts only one key more than the limit.
        return request.getSortOrder() != RangeRequest.SortOrder.NONE || isFiltered || matches - 1 == limit;
    }

    private boolean isWanted(Version version) {
        return isBetween(version.getRevision(), request.getMinModRevision(), request.getMaxModRevision())
                && isBetween(
                        version.getCreateRevision(), request.getMinCreateRevision(), request.getMaxCreateRevision());
    }

    private static boolean isBetween(long revision, long min, long max) {
        return revision >= min && (max == 0 || revision <= max);
    }

    private boolean isSortedByValue() {
        return request.getSortTarget() == RangeRequest.SortTarget.VALUE;
    }

    private RangeResponse response() {
        return RangeResponse.newBuilder()
                .setHeader(keys.header())
                .addAllKvs(kept.stream().sorted(order).map(this::load).toList())
                .setCount(count)
                .setMore(matches > limit)
                .build();
    }

    private KeyValue load(Found found) {
        if (request.getKeysOnly() || isSortedByValue()) {
            return found.row().with(request.getKeysOnly() ? ByteString.EMPTY : found.value());
        }
        keys.release(found.bytes());
        return keys.load(found.row());
    }

    private static Comparator<Found> order(RangeRequest request) {
        Comparator<Found> byKey = Comparator.comparing(found -> found.row().key(), KeyRange.ORDER);
        Comparator<Found> ascending = switch (request.getSortTarget()) {
            case VERSION ->
                Comparator.comparingLong(found -> found.row().version().getNumber());
            case CREATE ->
                Comparator.comparingLong(found -> found.row().version().getCreateRevision());
            case MOD -> Comparator.comparingLong(found -> found.row().version().getRevision());
            case VALUE -> Comparator.comparing(Found::value, KeyRange.ORDER);
            case KEY, UNRECOGNIZED -> byKey;
        };
        boolean isDescending = request.getSortOrder() == RangeRequest.SortOrder.DESCEND;
        return (isDescending ? ascending.reversed() : ascending).thenComparing(byKey);
    }
}
