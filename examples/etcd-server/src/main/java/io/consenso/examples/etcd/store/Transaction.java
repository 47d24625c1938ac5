// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import com.google.protobuf.ByteString;
import io.consenso.examples.etcd.proto.Version;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/** A transaction whose comparisons are decided. As in etcd, also the nested ones see the keys before any operation. */
record Transaction(boolean succeeded, List<RequestOp> operations, List<Transaction> nested) {
    /** The number of {@code Compare.LEASE}, which the published classes lack. */
    private static final int LEASE = 4;

    /** Runs a transaction. Unless it only reads, the keys must be a {@link Revision}. */
    static TxnResponse answer(Keyspace keys, TxnRequest request) {
        Transaction decided = decide(keys, request);
        // This order decides which of several errors the client gets.
        decided.leaves().filter(RequestOp::hasRequestPut).forEach(put -> requireValid(keys, put.getRequestPut()));
        decided.leaves().forEach(read -> {
            long revision = read.getRequestRange().getRevision();
            keys.requireReadable(revision);
            // Only in a transaction, etcd counts a negative revision as compacted.
            EtcdError.COMPACTED.throwIf(revision < 0 && revision < keys.head.getCompacted());
        });
        return decided.run(keys).setHeader(keys.header()).build();
    }

    private static Transaction decide(Keyspace keys, TxnRequest request) {
        boolean holds = request.getCompareList().stream().allMatch(compare -> holds(keys, compare));
        List<RequestOp> operations = holds ? request.getSuccessList() : request.getFailureList();
        List<Transaction> nested = operations.stream()
                .filter(RequestOp::hasRequestTxn)
                .map(operation -> decide(keys, operation.getRequestTxn()))
                .toList();
        return new Transaction(holds, operations, nested);
    }

    private Stream<RequestOp> leaves() {
        Iterator<Transaction> inner = nested.iterator();
        return operations.stream()
                .flatMap(operation -> operation.hasRequestTxn() ? inner.next().leaves() : Stream.of(operation));
    }

    private static void requireValid(Keyspace keys, PutRequest put) {
        if (put.getIgnoreValue() || put.getIgnoreLease()) {
            KeyRange key = new KeyRange(put.getKey(), ByteString.EMPTY);
            EtcdError.KEY_NOT_FOUND.throwIf(
                    keys.scan(key, keys.revision()).findAny().isEmpty());
        }
        Leases.requireExisting(keys.tables, put.getLease());
    }

    private TxnResponse.Builder run(Keyspace keys) {
        TxnResponse.Builder response = TxnResponse.newBuilder()
                .setHeader(ResponseHeader.getDefaultInstance())
                .setSucceeded(succeeded);
        Iterator<Transaction> inner = nested.iterator();
        for (RequestOp operation : operations) {
            ResponseOp.Builder one = ResponseOp.newBuilder();
            response.addResponses(
                    switch (operation.getRequestCase()) {
                        case REQUEST_RANGE -> one.setResponseRange(RangeRead.answer(keys, operation.getRequestRange()));
                        case REQUEST_PUT -> one.setResponsePut(((Revision) keys).put(operation.getRequestPut()));
                        case REQUEST_DELETE_RANGE ->
                            one.setResponseDeleteRange(((Revision) keys).delete(operation.getRequestDeleteRange()));
                        case REQUEST_TXN -> one.setResponseTxn(inner.next().run(keys));
                        case REQUEST_NOT_SET -> one;
                    });
        }
        return response;
    }

    private static boolean holds(Keyspace keys, Compare compare) {
        Iterator<Row> rows = keys.scan(new KeyRange(compare.getKey(), compare.getRangeEnd()), keys.revision())
                .iterator();
        if (!rows.hasNext()) {
            return compare.getTarget() != Compare.CompareTarget.VALUE
                    && holds(keys, compare, new Row(compare.getKey(), Version.getDefaultInstance()));
        }
        boolean holds = true;
        while (holds && rows.hasNext()) {
            holds = holds(keys, compare, rows.next());
        }
        return holds;
    }

    private static boolean holds(Keyspace keys, Compare compare, Row row) {
        Version version = row.version();
        int sign = switch (compare.getTarget()) {
            case VERSION -> Long.compare(version.getNumber(), compare.getVersion());
            case CREATE -> Long.compare(version.getCreateRevision(), compare.getCreateRevision());
            case MOD -> Long.compare(version.getRevision(), compare.getModRevision());
            case VALUE -> KeyRange.ORDER.compare(keys.value(row), compare.getValue());
            case UNRECOGNIZED ->
                compare.getTargetValue() == LEASE ? Long.compare(version.getLease(), NewerFields.lease(compare)) : 0;
        };
        return switch (compare.getResult()) {
            case EQUAL -> sign == 0;
            case GREATER -> sign > 0;
            case LESS -> sign < 0;
            case NOT_EQUAL -> sign != 0;
            case UNRECOGNIZED -> true;
        };
    }
}
