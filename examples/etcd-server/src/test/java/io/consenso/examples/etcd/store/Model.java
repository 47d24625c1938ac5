// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The keys as a list of all their events. It deletes at once, and forgets nothing. */
final class Model {
    final Set<Long> leases = new TreeSet<>();
    long revision = 1;
    long compacted = 1;

    private final List<Event> events = new ArrayList<>();
    private final NavigableMap<ByteString, KeyValue> keys = new TreeMap<>(KeyRange.ORDER);

    /** Applies a valid command that nests only puts. Returns how many keys each of its deletes has removed. */
    List<Long> apply(Message command) {
        int before = events.size();
        List<Long> deleted = new ArrayList<>();
        switch (command) {
            case TxnRequest transaction -> {
                Map<ByteString, KeyValue> old = new HashMap<>(keys);
                for (RequestOp operation : transaction.getSuccessList()) {
                    if (operation.hasRequestPut()) {
                        put(operation.getRequestPut(), old);
                    } else if (operation.hasRequestTxn()) {
                        operation.getRequestTxn().getSuccessList().forEach(nested -> put(nested.getRequestPut(), old));
                    } else {
                        DeleteRangeRequest range = operation.getRequestDeleteRange();
                        deleted.add(delete(key -> covers(range, key.getKey()), old));
                    }
                }
            }
            case LeaseGrantRequest grant -> leases.add(grant.getID());
            case LeaseRevokeRequest revocation -> {
                leases.remove(revocation.getID());
                delete(key -> key.getLease() == revocation.getID(), new HashMap<>(keys));
            }
            default -> compacted = ((CompactionRequest) command).getRevision();
        }
        revision += events.size() > before ? 1 : 0;
        return deleted;
    }

    private static boolean covers(DeleteRangeRequest range, ByteString key) {
        int order = KeyRange.ORDER.compare(key, range.getKey());
        return range.getRangeEnd().isEmpty()
                ? order == 0
                : order >= 0
                        && (range.getRangeEnd().equals(KeyRange.OPEN)
                                || KeyRange.ORDER.compare(key, range.getRangeEnd()) < 0);
    }

    private void put(PutRequest put, Map<ByteString, KeyValue> old) {
        KeyValue last = keys.getOrDefault(
                put.getKey(),
                KeyValue.newBuilder().setCreateRevision(revision + 1).build());
        KeyValue next = last.toBuilder()
                .setKey(put.getKey())
                .setValue(put.getValue())
                .setLease(put.getLease())
                .setModRevision(revision + 1)
                .setVersion(last.getVersion() + 1)
                .build();
        keys.put(put.getKey(), next);
        record(Event.newBuilder().setKv(next), next.getVersion() > 1 ? old : Map.of());
    }

    private long delete(Predicate<KeyValue> isDeleted, Map<ByteString, KeyValue> old) {
        List<KeyValue> found = keys.values().stream().filter(isDeleted).toList();
        for (KeyValue key : found) {
            keys.remove(key.getKey());
            KeyValue.Builder mark = KeyValue.newBuilder().setKey(key.getKey()).setModRevision(revision + 1);
            record(Event.newBuilder().setType(Event.EventType.DELETE).setKv(mark), old);
        }
        return found.size();
    }

    private void record(Event.Builder event, Map<ByteString, KeyValue> old) {
        Optional.ofNullable(old.get(event.getKv().getKey())).ifPresent(event::setPrevKv);
        events.add(event.build());
    }

    List<KeyValue> keys(ByteString from, long at) {
        NavigableMap<ByteString, KeyValue> then = new TreeMap<>(KeyRange.ORDER);
        events.stream()
                .map(Event::getKv)
                .filter(key -> key.getModRevision() <= at && KeyRange.ORDER.compare(key.getKey(), from) >= 0)
                .forEach(key -> then.put(key.getKey(), key));
        return then.values().stream().filter(key -> key.getVersion() > 0).toList();
    }

    List<ByteString> keysOf(long lease) {
        return keys.values().stream()
                .filter(key -> key.getLease() == lease)
                .map(KeyValue::getKey)
                .toList();
    }

    /** Returns the events from the compacted revision on. The first revision has lost its previous values. */
    List<Event> history(long end) {
        return events.stream()
                .filter(event -> event.getKv().getModRevision() >= compacted
                        && event.getKv().getModRevision() < end)
                .map(event -> event.getKv().getModRevision() == compacted
                        ? event.toBuilder().clearPrevKv().build()
                        : event)
                .toList();
    }
}
