// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.trial;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Builds the requests of etcd. A key that ends with a slash means all keys with that prefix. */
public final class Calls {
    private Calls() {}

    /** Puts a value without a lease. */
    public static PutRequest put(String key, String value) {
        return put(key, value, 0);
    }

    /** Puts a value with a lease. */
    public static PutRequest put(String key, String value, long lease) {
        return PutRequest.newBuilder()
                .setKey(bytes(key))
                .setValue(bytes(value))
                .setLease(lease)
                .build();
    }

    /** Deletes keys. */
    public static DeleteRangeRequest delete(String keys) {
        return DeleteRangeRequest.newBuilder()
                .setKey(bytes(keys))
                .setRangeEnd(end(keys))
                .build();
    }

    /** Reads keys at a revision, or now if that is 0. */
    public static RangeRequest range(String keys, long revision) {
        return RangeRequest.newBuilder()
                .setKey(bytes(keys))
                .setRangeEnd(end(keys))
                .setRevision(revision)
                .build();
    }

    /** Runs puts, deletes and ranges in one transaction. */
    public static TxnRequest txn(Message... operations) {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        Arrays.stream(operations).map(Calls::operation).forEach(request::addSuccess);
        return request.build();
    }

    /** Puts the same value under numbered keys with a prefix, in one transaction. */
    public static TxnRequest fill(String prefix, int first, int count, String value, long lease) {
        return txn(IntStream.range(first, first + count)
                .mapToObj(number -> put(prefix + number, value, lease))
                .toArray(Message[]::new));
    }

    /** Runs operations if the key was last changed at this revision, and reads the key otherwise. */
    static TxnRequest whenUnchanged(String key, long revision, Message... operations) {
        return txn(operations).toBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(bytes(key))
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(revision))
                .addFailure(operation(range(key, 0)))
                .build();
    }

    /** Compacts the revisions in front of this one. */
    public static CompactionRequest compact(long revision) {
        return CompactionRequest.newBuilder().setRevision(revision).build();
    }

    /** Grants a lease. */
    public static LeaseGrantRequest grant(long id, long seconds) {
        return LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build();
    }

    static LeaseKeepAliveRequest renew(long id) {
        return LeaseKeepAliveRequest.newBuilder().setID(id).build();
    }

    static LeaseRevokeRequest revoke(long id) {
        return LeaseRevokeRequest.newBuilder().setID(id).build();
    }

    /** Watches keys from a revision on, or from now on if that is 0. */
    public static WatchCreateRequest.Builder watching(String keys, long revision) {
        return WatchCreateRequest.newBuilder()
                .setKey(bytes(keys))
                .setRangeEnd(end(keys))
                .setStartRevision(revision);
    }

    /** Sets the field {@code fragment}, which the published classes lack. */
    public static WatchCreateRequest.Builder inFragments(WatchCreateRequest.Builder request) {
        return request.setUnknownFields(field(8, 1));
    }

    static UnknownFieldSet field(int number, long value) {
        return UnknownFieldSet.newBuilder()
                .addField(
                        number,
                        UnknownFieldSet.Field.newBuilder().addVarint(value).build())
                .build();
    }

    /** Returns the value of a field that the class of the message lacks, or 0. */
    static long field(Message message, int number) {
        List<Long> values = message.getUnknownFields().getField(number).getVarintList();
        return values.isEmpty() ? 0 : values.getFirst();
    }

    private static RequestOp operation(Message request) {
        RequestOp.Builder operation = RequestOp.newBuilder();
        if (request instanceof PutRequest put) {
            return operation.setRequestPut(put).build();
        } else if (request instanceof DeleteRangeRequest delete) {
            return operation.setRequestDeleteRange(delete).build();
        }
        return operation.setRequestRange((RangeRequest) request).build();
    }

    private static ByteString end(String keys) {
        return keys.endsWith("/") ? bytes(keys.substring(0, keys.length() - 1) + (char) ('/' + 1)) : ByteString.EMPTY;
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
