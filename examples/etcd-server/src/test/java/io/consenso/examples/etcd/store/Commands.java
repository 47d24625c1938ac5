// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.consenso.storage.rocksdb.state.TableReader;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.TxnRequest;
import java.util.List;
import java.util.stream.IntStream;

/** Builds requests, and reads what the tables hold. */
final class Commands {
    static final ByteString FIRST_KEY = KeyRange.OPEN;

    private Commands() {}

    static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }

    static PutRequest put(ByteString key, String value, long lease) {
        return PutRequest.newBuilder()
                .setKey(key)
                .setValue(text(value))
                .setLease(lease)
                .build();
    }

    static DeleteRangeRequest delete(ByteString key, ByteString end) {
        return DeleteRangeRequest.newBuilder().setKey(key).setRangeEnd(end).build();
    }

    static LeaseGrantRequest grant(long lease) {
        return LeaseGrantRequest.newBuilder().setID(lease).setTTL(100_000).build();
    }

    static LeaseRevokeRequest revoke(long lease) {
        return LeaseRevokeRequest.newBuilder().setID(lease).build();
    }

    static CompactionRequest compact(long revision) {
        return CompactionRequest.newBuilder().setRevision(revision).build();
    }

    static TxnRequest transaction(List<? extends Message> requests) {
        TxnRequest.Builder transaction = TxnRequest.newBuilder();
        for (Message request : requests) {
            switch (request) {
                case PutRequest put -> transaction.addSuccessBuilder().setRequestPut(put);
                case DeleteRangeRequest delete ->
                    transaction.addSuccessBuilder().setRequestDeleteRange(delete);
                case RangeRequest range -> transaction.addSuccessBuilder().setRequestRange(range);
                default -> transaction.addSuccessBuilder().setRequestTxn((TxnRequest) request);
            }
        }
        return transaction.build();
    }

    /** Returns one transaction that puts so many keys, a multiple of 50. */
    static TxnRequest putMany(String prefix, int count, long lease) {
        return transaction(IntStream.range(0, count / 50)
                .mapToObj(part -> transaction(IntStream.range(50 * part, 50 * part + 50)
                        .mapToObj(i -> put(text(prefix + i), "", lease))
                        .toList()))
                .toList());
    }

    static List<KeyValue> keys(TableReader view, ByteString from, long revision) {
        var range = RangeRequest.newBuilder()
                .setKey(from)
                .setRangeEnd(KeyRange.OPEN)
                .setRevision(revision);
        return new Reads(view, _ -> {}).range(range.build()).getKvsList();
    }

    static boolean hasUnfinishedDeletion(TableReader view) {
        History history = new History(view);
        return history.end(new KeyRange(FIRST_KEY, KeyRange.OPEN), 1) <= history.revision();
    }

    /** Requires one row for each key and lease, and no other. */
    static void requireNoLeak(TableReader view, int leases) {
        List<KeyValue> live = keys(view, FIRST_KEY, 0);
        assertThat(view.scan(Layout.KEYS.all()).count()).as("keys").isEqualTo(live.size());
        assertThat(view.scan(Layout.CHANGES.all()).count()).as("changes").isEqualTo(live.size());
        assertThat(view.scan(Layout.PAST.all()).count()).as("past versions").isZero();
        assertThat(view.scan(Layout.DELETIONS.all()).count()).as("deletions").isZero();
        assertThat(view.scan(Layout.LEASES.all()).count()).as("leases").isEqualTo(leases);
        assertThat(view.scan(Layout.ATTACHED.all()).count())
                .as("keys of leases")
                .isEqualTo(live.stream().filter(key -> key.getLease() != 0).count());
    }
}
