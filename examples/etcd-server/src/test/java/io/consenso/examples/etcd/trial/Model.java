// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.trial;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.CompactionResponse;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.etcd.jetcd.api.WatchCreateRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A sequential etcd in the heap, for the requests of {@link Calls}. It forgets nothing, and shares no code with the store. */
final class Model {
    /**
     * What a client gets.
     *
     * @param response without headers
     * @param error the name of the error, or empty
     */
    record Answer(long revision, @Nullable Message response, String error) {
        static Answer of(Message response) {
            Object header = response.getField(response.getDescriptorForType().findFieldByName("header"));
            return new Answer(((ResponseHeader) header).getRevision(), withoutHeaders(response), "");
        }

        static Answer error(String name) {
            return new Answer(0, null, name);
        }

        private static Message withoutHeaders(Message message) {
            Message.Builder bare = message.toBuilder();
            message.getAllFields().forEach((field, value) -> {
                if (value instanceof ResponseHeader) {
                    bare.clearField(field);
                } else if (message instanceof ResponseOp) {
                    bare.setField(field, withoutHeaders((Message) value));
                }
            });
            if (bare instanceof TxnResponse.Builder txn) {
                txn.getResponsesBuilderList().forEach(one -> {
                    ResponseOp whole = one.build();
                    one.clear().mergeFrom(withoutHeaders(whole));
                });
            }
            return bare.build();
        }
    }

    /** The counters after some number of commands. They decide what a read returns. */
    record State(long revision, long compacted) {}

    /** The versions of each key, oldest first. That of a delete has the number 0. */
    private final NavigableMap<String, List<KeyValue>> versions = new TreeMap<>();

    private final NavigableMap<Long, List<Event>> events = new TreeMap<>();
    private final Map<Long, Long> leaseSeconds = new TreeMap<>();
    private long revision = 1;
    private long compacted = -1;

    State state() {
        return new State(revision, compacted);
    }

    /** Returns the time to live of each lease. */
    Map<Long, Long> leases() {
        return leaseSeconds;
    }

    /** Returns the revision of the last change of a key, or 0 if the key does not exist. */
    long changedAt(ByteString key) {
        return keys(key, ByteString.EMPTY, revision).stream()
                .mapToLong(KeyValue::getModRevision)
                .sum();
    }

    int changesAt(long at) {
        return events.getOrDefault(at, List.of()).size();
    }

    /** Returns the events of a watch between two revisions, including both. */
    List<Event> events(WatchCreateRequest watch, long first, long last) {
        if (first > last) {
            return List.of();
        }
        String from = watch.getKey().toStringUtf8();
        String end = end(watch.getKey(), watch.getRangeEnd());
        return events.subMap(first, true, last, true).values().stream()
                .flatMap(List::stream)
                .filter(event -> {
                    String key = event.getKv().getKey().toStringUtf8();
                    return key.compareTo(from) >= 0 && key.compareTo(end) < 0;
                })
                .filter(event -> !watch.getFiltersList()
                        .contains(
                                event.getType() == Event.EventType.PUT
                                        ? WatchCreateRequest.FilterType.NOPUT
                                        : WatchCreateRequest.FilterType.NODELETE))
                .map(event -> watch.getPrevKv()
                        ? event
                        : event.toBuilder().clearPrevKv().build())
                .toList();
    }

    Answer read(RangeRequest request, State then) {
        String error = refusal(request, then);
        return error.isEmpty() ? new Answer(then.revision, range(request, then.revision), "") : Answer.error(error);
    }

    Answer write(Message request) {
        String error = refusal(request, state());
        if (!error.isEmpty()) {
            return Answer.error(error);
        }
        Message response = run(request);
        revision += events.containsKey(revision + 1) ? 1 : 0;
        return new Answer(revision, response, "");
    }

    private String refusal(Message request, State then) {
        return switch (request) {
            case RangeRequest range
            when range.getRevision() > 0 -> refusal(range.getRevision(), then.compacted, then.revision);
            case CompactionRequest compaction -> refusal(compaction.getRevision(), then.compacted + 1, then.revision);
            case PutRequest put
            when put.getLease() != 0 -> leaseSeconds.containsKey(put.getLease()) ? "" : "LEASE_NOT_FOUND";
            case LeaseRevokeRequest revocation -> leaseSeconds.containsKey(revocation.getID()) ? "" : "LEASE_NOT_FOUND";
            case LeaseGrantRequest grant -> leaseSeconds.containsKey(grant.getID()) ? "LEASE_EXISTS" : "";
            case TxnRequest txn ->
                branch(txn).stream()
                        .map(operation -> refusal(operation, then))
                        .filter(error -> !error.isEmpty())
                        .findFirst()
                        .orElse("");
            default -> "";
        };
    }

    private static String refusal(long wanted, long min, long max) {
        if (wanted < min) {
            return "COMPACTED";
        }
        return wanted > max ? "FUTURE_REVISION" : "";
    }

    private Message run(Message request) {
        if (request instanceof RangeRequest range) {
            return range(range, revision + 1);
        } else if (request instanceof PutRequest put) {
            return put(put);
        } else if (request instanceof DeleteRangeRequest delete) {
            List<KeyValue> old = keys(delete.getKey(), delete.getRangeEnd(), revision + 1);
            old.forEach(this::delete);
            return DeleteRangeResponse.newBuilder()
                    .setDeleted(old.size())
                    .addAllPrevKvs(delete.getPrevKv() ? old : List.of())
                    .build();
        } else if (request instanceof TxnRequest txn) {
            TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(holds(txn));
            branch(txn).forEach(operation -> response.addResponses(wrapped(run(operation))));
            return response.build();
        } else if (request instanceof CompactionRequest compaction) {
            compacted = compaction.getRevision();
            return CompactionResponse.getDefaultInstance();
        } else if (request instanceof LeaseGrantRequest grant) {
            leaseSeconds.put(grant.getID(), grant.getTTL());
            return LeaseGrantResponse.newBuilder()
                    .setID(grant.getID())
                    .setTTL(grant.getTTL())
                    .build();
        } else if (request instanceof LeaseKeepAliveRequest renewal) {
            return LeaseKeepAliveResponse.newBuilder()
                    .setID(renewal.getID())
                    .setTTL(leaseSeconds.getOrDefault(renewal.getID(), 0L))
                    .build();
        }
        long lease = ((LeaseRevokeRequest) request).getID();
        leaseSeconds.remove(lease);
        existing(versions.values(), revision).stream()
                .filter(key -> key.getLease() == lease)
                .forEach(this::delete);
        return LeaseRevokeResponse.getDefaultInstance();
    }

    private boolean holds(TxnRequest txn) {
        return txn.getCompareList().stream()
                .allMatch(compare -> changedAt(compare.getKey()) == compare.getModRevision());
    }

    private List<Message> branch(TxnRequest txn) {
        return (holds(txn) ? txn.getSuccessList() : txn.getFailureList())
                .stream()
                        .map(operation -> (Message)
                                operation.getAllFields().values().iterator().next())
                        .toList();
    }

    private static ResponseOp.Builder wrapped(Message response) {
        if (response instanceof PutResponse put) {
            return ResponseOp.newBuilder().setResponsePut(put);
        } else if (response instanceof DeleteRangeResponse delete) {
            return ResponseOp.newBuilder().setResponseDeleteRange(delete);
        }
        return ResponseOp.newBuilder().setResponseRange((RangeResponse) response);
    }

    private RangeResponse range(RangeRequest request, long newest) {
        List<KeyValue> all = keys(
                request.getKey(), request.getRangeEnd(), request.getRevision() > 0 ? request.getRevision() : newest);
        int shown = request.getLimit() > 0 ? (int) Math.min(request.getLimit(), all.size()) : all.size();
        return RangeResponse.newBuilder()
                .addAllKvs(all.subList(0, shown))
                .setMore(shown < all.size())
                .setCount(all.size())
                .build();
    }

    private PutResponse put(PutRequest request) {
        Optional<KeyValue> old =
                keys(request.getKey(), ByteString.EMPTY, revision + 1).stream().findAny();
        Event.Builder event = Event.newBuilder()
                .setKv(KeyValue.newBuilder()
                        .setKey(request.getKey())
                        .setValue(request.getValue())
                        .setLease(request.getLease())
                        .setModRevision(revision + 1)
                        .setCreateRevision(old.map(KeyValue::getCreateRevision).orElse(revision + 1))
                        .setVersion(old.map(KeyValue::getVersion).orElse(0L) + 1));
        old.ifPresent(event::setPrevKv);
        add(event.build());
        PutResponse.Builder response = PutResponse.newBuilder();
        old.filter(_ -> request.getPrevKv()).ifPresent(response::setPrevKv);
        return response.build();
    }

    private void delete(KeyValue old) {
        add(Event.newBuilder()
                .setType(Event.EventType.DELETE)
                .setKv(KeyValue.newBuilder().setKey(old.getKey()).setModRevision(revision + 1))
                .setPrevKv(old)
                .build());
    }

    private void add(Event event) {
        versions.computeIfAbsent(event.getKv().getKey().toStringUtf8(), _ -> new ArrayList<>())
                .add(event.getKv());
        events.computeIfAbsent(revision + 1, _ -> new ArrayList<>()).add(event);
    }

    private List<KeyValue> keys(ByteString key, ByteString end, long at) {
        return existing(versions.subMap(key.toStringUtf8(), end(key, end)).values(), at);
    }

    private static String end(ByteString key, ByteString end) {
        return end.isEmpty() ? key.toStringUtf8() + "\0" : end.toStringUtf8();
    }

    private static List<KeyValue> existing(Collection<List<KeyValue>> keys, long at) {
        List<KeyValue> found = new ArrayList<>();
        for (List<KeyValue> all : keys) {
            int last = all.size() - 1;
            while (last >= 0 && all.get(last).getModRevision() > at) {
                last--;
            }
            if (last >= 0 && all.get(last).getVersion() > 0) {
                found.add(all.get(last));
            }
        }
        return found;
    }
}
