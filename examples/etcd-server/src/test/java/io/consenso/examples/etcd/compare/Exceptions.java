// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.compare;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import io.consenso.examples.etcd.proto.LeaseList;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/** All cases in which the answers of the two servers need not be equal. It counts how often each was needed. */
final class Exceptions {
    enum Kind {
        /** etcd's sort is not stable for more than 12 keys. This server orders equal ones by key. */
        ORDER_OF_TIES,
        /** Each server draws the id of a lease that is granted without one. */
        DRAWN_LEASE_ID,
        /** The seconds that a lease has left depend on the moment. Both must fit the time since its renewal. */
        SECONDS_LEFT,
        /** etcd lists the keys of a lease in the order of a hash map, and the leases by ends that depend on the moment. */
        ORDER_OF_LEASE_LISTS,
        /** A watch from the compacted revision misses its deletes in etcd 3.4.23 (etcd-io/etcd#18089). */
        DELETE_AT_COMPACTED_REVISION,
        /** The library of gRPC refuses a message above 2 MiB with the same code, but in its own words. */
        TEXT_OF_GRPC,
        /** Not sent: within 15 to 17 bytes of 1.5 MiB, etcd's answer depends on the length of its id of the request. */
        NOT_SENT_SIZE_AT_THE_LIMIT,
        /** Not sent: an unknown sort option. It crashes etcd 3.4.23 (etcd-io/etcd#13554), so no request has one. */
        NOT_SENT_UNKNOWN_SORT,
        /** Not sent: a put that keeps the value or lease of a key that its transaction may delete. etcd panics. */
        NOT_SENT_PUT_OF_DELETED_KEY,
        /** Not sent: a watch from a negative revision before any compaction (etcd-io/etcd#20693). */
        NOT_SENT_NEGATIVE_START
    }

    private static final int STABLE_SORT_MAX = 12;

    private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);
    private final Map<Long, Long> renewedNanos = new HashMap<>();

    void count(Kind kind) {
        counts.merge(kind, 1L, Long::sum);
    }

    /** Returns the answer of etcd where an exception explains the difference, and otherwise ours. */
    Message excuse(Message request, Message ours, Message etcd, long sentNanos) {
        if (etcd instanceof LeaseGrantResponse granted) {
            renewedNanos.put(granted.getID(), sentNanos);
        } else if (etcd instanceof LeaseKeepAliveResponse renewed) {
            renewedNanos.put(renewed.getID(), sentNanos);
        }
        if (ours.equals(etcd) || ours.getClass() != etcd.getClass()) {
            return ours;
        } else if (ours instanceof RangeResponse range) {
            return ties((RangeRequest) request, range, (RangeResponse) etcd);
        } else if (ours instanceof TxnResponse transaction) {
            return ties((TxnRequest) request, transaction, (TxnResponse) etcd);
        } else if (ours instanceof LeaseGrantResponse granted
                && ((LeaseGrantRequest) request).getID() == 0
                && granted.getID() > 0) {
            count(Kind.DRAWN_LEASE_ID);
            return granted.toBuilder()
                    .setID(((LeaseGrantResponse) etcd).getID())
                    .build();
        } else if (ours instanceof LeaseTimeToLiveResponse lease) {
            return timeToLive(lease, (LeaseTimeToLiveResponse) etcd);
        } else if (ours instanceof LeaseList list
                && isReordered(list.getLeasesList(), ((LeaseList) etcd).getLeasesList())) {
            count(Kind.ORDER_OF_LEASE_LISTS);
            return list.toBuilder()
                    .clearLeases()
                    .addAllLeases(((LeaseList) etcd).getLeasesList())
                    .build();
        } else if (ours instanceof StringValue error
                && error.getValue().startsWith("RESOURCE_EXHAUSTED gRPC message exceeds maximum size 2097152")
                && ((StringValue) etcd).getValue().startsWith("RESOURCE_EXHAUSTED grpc: received message larger")) {
            count(Kind.TEXT_OF_GRPC);
            return etcd;
        }
        return ours;
    }

    private Message timeToLive(LeaseTimeToLiveResponse ours, LeaseTimeToLiveResponse etcd) {
        LeaseTimeToLiveResponse.Builder excused = ours.toBuilder();
        long now = System.nanoTime();
        long passed = TimeUnit.NANOSECONDS.toSeconds(now - renewedNanos.getOrDefault(ours.getID(), now)) + 2;
        long granted = etcd.getGrantedTTL();
        if (ours.getTTL() != etcd.getTTL()
                && granted > 0
                && ours.getTTL() <= granted
                && ours.getTTL() >= granted - passed) {
            count(Kind.SECONDS_LEFT);
            excused.setTTL(etcd.getTTL());
        }
        if (isReordered(ours.getKeysList(), etcd.getKeysList())) {
            count(Kind.ORDER_OF_LEASE_LISTS);
            excused.clearKeys().addAllKeys(etcd.getKeysList());
        }
        return excused.build();
    }

    private static <T> boolean isReordered(List<T> ours, List<T> etcd) {
        return !ours.equals(etcd) && ours.size() == etcd.size() && new HashSet<>(ours).equals(new HashSet<>(etcd));
    }

    private TxnResponse ties(TxnRequest request, TxnResponse ours, TxnResponse etcd) {
        if (ours.getSucceeded() != etcd.getSucceeded() || ours.getResponsesCount() != etcd.getResponsesCount()) {
            return ours;
        }
        List<RequestOp> branch = etcd.getSucceeded() ? request.getSuccessList() : request.getFailureList();
        TxnResponse.Builder excused = ours.toBuilder();
        for (int i = 0; i < branch.size(); i++) {
            ResponseOp one = ours.getResponses(i);
            ResponseOp other = etcd.getResponses(i);
            if (one.hasResponseRange()) {
                excused.getResponsesBuilder(i)
                        .setResponseRange(ties(
                                branch.get(i).getRequestRange(), one.getResponseRange(), other.getResponseRange()));
            } else if (one.hasResponseTxn()) {
                excused.getResponsesBuilder(i)
                        .setResponseTxn(
                                ties(branch.get(i).getRequestTxn(), one.getResponseTxn(), other.getResponseTxn()));
            }
        }
        return excused.build();
    }

    /** The sorted field must be equal at each position. Only the ties that the limit cuts may be other keys. */
    private RangeResponse ties(RangeRequest request, RangeResponse ours, RangeResponse etcd) {
        Function<KeyValue, Object> field = switch (request.getSortTarget()) {
            case VERSION -> KeyValue::getVersion;
            case CREATE -> KeyValue::getCreateRevision;
            case MOD -> KeyValue::getModRevision;
            case VALUE -> request.getKeysOnly() ? KeyValue::getKey : KeyValue::getValue;
            default -> KeyValue::getKey;
        };
        List<Object> sorted = etcd.getKvsList().stream().map(field).toList();
        if (etcd.getCount() <= STABLE_SORT_MAX
                || ours.getKvsList().equals(etcd.getKvsList())
                || !ours.getKvsList().stream().map(field).toList().equals(sorted)
                || request.getSortTarget() == RangeRequest.SortTarget.KEY) {
            return ours;
        }
        int whole = etcd.getMore() ? sorted.indexOf(sorted.getLast()) : sorted.size();
        if (!new HashSet<>(ours.getKvsList().subList(0, whole))
                .equals(new HashSet<>(etcd.getKvsList().subList(0, whole)))) {
            return ours;
        }
        count(Kind.ORDER_OF_TIES);
        return ours.toBuilder().clearKvs().addAllKvs(etcd.getKvsList()).build();
    }

    /**
     * Returns the events that etcd cannot lose.
     *
     * @param compacted the compacted revision when the watcher was created
     */
    static List<Message> certain(List<Message> received, long compacted) {
        // The lost delete takes an earlier put of its transaction with it.
        Set<ByteString> deleted = new HashSet<>();
        List<Message> certain = new ArrayList<>();
        for (int i = received.size() - 1; i >= 0; i--) {
            if (received.get(i) instanceof Event event && event.getKv().getModRevision() == compacted) {
                if (event.getType() == Event.EventType.DELETE) {
                    deleted.add(event.getKv().getKey());
                }
                if (deleted.contains(event.getKv().getKey())) {
                    continue;
                }
            }
            certain.add(received.get(i));
        }
        Collections.reverse(certain);
        return certain;
    }

    /** Returns the events of etcd where an exception explains the difference, and otherwise ours. */
    List<Message> excuse(List<Message> ours, List<Message> etcd, long compacted) {
        List<Message> expected = certain(etcd, compacted);
        List<Message> excused = certain(ours, compacted);
        Set<Message> ourDeletes = new HashSet<>(ours);
        Set<Message> etcdDeletes = new HashSet<>(etcd);
        excused.forEach(ourDeletes::remove);
        expected.forEach(etcdDeletes::remove);
        if (!excused.equals(expected) || !ourDeletes.containsAll(etcdDeletes)) {
            return ours;
        }
        if (!ourDeletes.equals(etcdDeletes)) {
            count(Kind.DELETE_AT_COMPACTED_REVISION);
        }
        return etcd;
    }

    @Override
    public String toString() {
        return Arrays.stream(Kind.values())
                .map(kind -> String.format(Locale.ROOT, "%9d %s%n", counts.getOrDefault(kind, 0L), kind))
                .collect(Collectors.joining());
    }
}
