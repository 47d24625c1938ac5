// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import io.consenso.examples.etcd.proto.Lease;
import io.consenso.examples.etcd.proto.LeaseList;
import io.consenso.storage.rocksdb.state.TableReader;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/** Answers the requests that change nothing, from one view of an {@link EtcdStore}. */
public final class Reads {
    private final Keyspace keys;

    /**
     * Reads this view.
     *
     * @param responseBytes learns how a response grows or shrinks in the heap, and throws if it becomes too large
     */
    public Reads(TableReader view, LongConsumer responseBytes) {
        keys = new Keyspace(view, responseBytes);
    }

    /** Returns a header with the revision. */
    public ResponseHeader header() {
        return keys.header();
    }

    /** Answers a range. */
    public RangeResponse range(RangeRequest request) {
        return RangeRead.answer(keys, request);
    }

    /** Answers a transaction that {@linkplain Requests#onlyReads only reads}. */
    public TxnResponse transaction(TxnRequest request) {
        return Transaction.answer(keys, request);
    }

    /** Returns the time that a lease has at least, or -1 if it has ended. */
    public LeaseTimeToLiveResponse timeToLive(LeaseTimeToLiveRequest request, long nowMillis) {
        LeaseTimeToLiveResponse.Builder response = LeaseTimeToLiveResponse.newBuilder()
                .setHeader(header())
                .setID(request.getID())
                .setTTL(-1);
        keys.tables.get(Layout.LEASES, request.getID()).ifPresent(lease -> {
            long left = TimeUnit.MILLISECONDS.toSeconds(lease.getEndsMillis() - nowMillis);
            response.setGrantedTTL(lease.getTtlSeconds()).setTTL(Math.max(0, Math.min(left, lease.getTtlSeconds())));
        });
        if (request.getKeys()) {
            keys.attachedTo(request.getID()).forEach(row -> {
                keys.hold(row.key().size());
                response.addKeys(row.key());
            });
        }
        return response.build();
    }

    /** Returns the ids of all leases, in the order in which they end. */
    public LeaseList.Builder leases() {
        LeaseList.Builder response = LeaseList.newBuilder();
        Comparator<Lease> byEnd = Comparator.comparingLong(Lease::getEndsMillis).thenComparingLong(Lease::getLogIndex);
        keys.tables
                .scan(Layout.LEASES.all())
                .peek(_ -> keys.hold(0))
                .sorted(Map.Entry.comparingByValue(byEnd))
                .forEach(row -> response.addLeases(LeaseList.Item.newBuilder().setId(row.getKey())));
        return response;
    }

    /** Returns what a member has published about itself. */
    public Optional<Member> member(String name) {
        return keys.tables.get(Layout.MEMBERS, name);
    }
}
