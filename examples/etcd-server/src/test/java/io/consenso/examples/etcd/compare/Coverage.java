// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.compare;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import io.consenso.examples.etcd.proto.LeaseList;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.CompactionResponse;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Counts the fields, constants, errors and situations that a comparison has seen. */
final class Coverage {
    /** What the fields of the messages do not show. */
    enum Situation {
        READ_OF_THE_PAST,
        READ_OF_A_NEGATIVE_REVISION,
        READ_OF_AN_OPEN_RANGE,
        COMPARISON_OF_A_LEASE,
        RENEWAL_OF_AN_ENDED_LEASE,
        WATCH_OF_THE_PAST,
        WATCH_OF_THE_FUTURE,
        WATCH_WITH_A_CHOSEN_ID,
        CANCEL_OF_AN_UNKNOWN_WATCH,
        PERIODIC_PROGRESS,
        LARGE_DELETE,
        LARGE_REVOCATION,
        COMPACTION_BEHIND_A_LARGE_DELETE
    }

    private static final List<Message> MESSAGES = List.of(
            RangeRequest.getDefaultInstance(),
            RangeResponse.getDefaultInstance(),
            PutRequest.getDefaultInstance(),
            PutResponse.getDefaultInstance(),
            DeleteRangeRequest.getDefaultInstance(),
            DeleteRangeResponse.getDefaultInstance(),
            TxnRequest.getDefaultInstance(),
            TxnResponse.getDefaultInstance(),
            Compare.getDefaultInstance(),
            RequestOp.getDefaultInstance(),
            ResponseOp.getDefaultInstance(),
            CompactionRequest.getDefaultInstance(),
            CompactionResponse.getDefaultInstance(),
            LeaseGrantRequest.getDefaultInstance(),
            LeaseRevokeRequest.getDefaultInstance(),
            LeaseRevokeResponse.getDefaultInstance(),
            LeaseKeepAliveResponse.getDefaultInstance(),
            LeaseTimeToLiveRequest.getDefaultInstance(),
            LeaseTimeToLiveResponse.getDefaultInstance(),
            LeaseList.getDefaultInstance(),
            WatchRequest.getDefaultInstance(),
            WatchCreateRequest.getDefaultInstance(),
            WatchResponse.getDefaultInstance(),
            Event.getDefaultInstance(),
            KeyValue.getDefaultInstance());

    /** The start of the name of a request, and the end of an error. */
    private static final Map<String, List<String>> ERRORS = Map.of(
            "Range", List.of("key is not provided", "has been compacted", "future revision"),
            "Put",
                    List.of(
                            "key is not provided",
                            "key not found",
                            "value is provided",
                            "lease is provided",
                            "lease not found",
                            "request is too large",
                            "larger than max"),
            "DeleteRange", List.of("key is not provided", "request is too large"),
            "Txn",
                    List.of(
                            "key is not provided",
                            "key not found",
                            "lease not found",
                            "has been compacted",
                            "future revision",
                            "duplicate key given in txn request",
                            "too many operations in txn request",
                            "request is too large"),
            "Compaction", List.of("has been compacted", "future revision"),
            "LeaseGrant", List.of("lease already exists", "too large lease TTL"),
            "LeaseRevoke", List.of("lease not found"),
            "Watch", List.of("range is empty", "duplicate watch ID provided on the WatchStream"));

    private final Map<String, Long> requests = new TreeMap<>();
    private final Map<String, Long> errors = new TreeMap<>();
    private final Map<Situation, Long> situations = new EnumMap<>(Situation.class);
    private final Set<Object> fields = new HashSet<>();
    private long events;

    void count(Situation situation) {
        situations.merge(situation, 1L, Long::sum);
    }

    void count(Message request, Message answer) {
        String name = request instanceof Empty
                ? "LeaseLeasesRequest"
                : request.getClass().getSimpleName();
        requests.merge(name, 1L, Long::sum);
        if (answer instanceof StringValue error) {
            errors.merge(name + ": " + error.getValue().replaceAll(" \\(\\d+ vs.*", ""), 1L, Long::sum);
        } else if (answer instanceof WatchResponse watch
                && !watch.getCancelReason().isEmpty()) {
            errors.merge(name + ": " + watch.getCancelReason(), 1L, Long::sum);
        } else {
            visit(request);
        }
        visit(answer);
        if (answer instanceof LeaseKeepAliveResponse renewal && renewal.getTTL() == 0) {
            count(Situation.RENEWAL_OF_AN_ENDED_LEASE);
        } else if (answer instanceof Empty) {
            count(Situation.CANCEL_OF_AN_UNKNOWN_WATCH);
        } else if (answer instanceof RangeResponse found
                && request instanceof RangeRequest range
                && found.getCount() > 0) {
            if (range.getRevision() != 0
                    && range.getRevision() < found.getHeader().getRevision()) {
                count(range.getRevision() > 0 ? Situation.READ_OF_THE_PAST : Situation.READ_OF_A_NEGATIVE_REVISION);
            }
            if (range.getRangeEnd().equals(RandomRequests.OPEN)) {
                count(Situation.READ_OF_AN_OPEN_RANGE);
            }
        }
    }

    void countReceived(List<Message> received) {
        events += received.stream().filter(Event.class::isInstance).count();
        if (!received.isEmpty()) {
            visit(
                    received.getFirst() instanceof Event event
                            ? WatchResponse.newBuilder().addEvents(event).build()
                            : received.getFirst());
            visit(received.getLast());
        }
    }

    private void visit(Object value) {
        if (value instanceof List<?> list) {
            list.stream().limit(8).forEach(this::visit);
        } else if (value instanceof EnumValueDescriptor) {
            fields.add(value);
        } else if (value instanceof Message message) {
            if (message instanceof Compare compare && compare.getTargetValue() == RandomRequests.TARGET_LEASE) {
                count(Situation.COMPARISON_OF_A_LEASE);
            }
            message.getAllFields().forEach((field, content) -> {
                fields.add(field);
                visit(content);
            });
        }
    }

    long requests() {
        return requests.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns what has never occurred. The fields of a request count only if it has succeeded. */
    List<String> missing() {
        List<String> missing = new ArrayList<>();
        for (Message message : MESSAGES) {
            for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
                if (!fields.contains(field)) {
                    missing.add(field.getFullName());
                } else if (field.getType() == FieldDescriptor.Type.ENUM) {
                    field.getEnumType().getValues().stream()
                            .filter(value -> (value.getNumber() != 0 || field.isRepeated()) && !fields.contains(value))
                            .forEach(value -> missing.add(value.getFullName()));
                }
            }
        }
        ERRORS.forEach((request, texts) -> texts.stream()
                .filter(text ->
                        errors.keySet().stream().noneMatch(seen -> seen.startsWith(request) && seen.endsWith(text)))
                .forEach(text -> missing.add(request + ": " + text)));
        Arrays.stream(Situation.values())
                .filter(situation -> !situations.containsKey(situation))
                .forEach(situation -> missing.add(situation.name()));
        return missing;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        text.append(String.format(
                Locale.ROOT, "%d requests, %d events, %d fields and constants%n", requests(), events, fields.size()));
        for (Map<?, Long> counts : List.<Map<?, Long>>of(requests, errors, situations)) {
            counts.forEach((name, count) -> text.append(String.format(Locale.ROOT, "%9d %s%n", count, name)));
        }
        return text.toString();
    }
}
