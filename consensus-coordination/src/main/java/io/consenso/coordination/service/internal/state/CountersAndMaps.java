// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service.internal.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.consenso.Bytes;
import io.consenso.coordination.service.proto.ChangeCounter;
import io.consenso.coordination.service.proto.ChangeEntry;
import io.consenso.coordination.service.proto.CounterReply;
import io.consenso.coordination.service.proto.EntryReply;
import io.consenso.coordination.service.proto.EntryState;
import io.consenso.coordination.service.proto.KeysQuery;
import io.consenso.coordination.service.proto.KeysReply;
import io.consenso.coordination.service.proto.Refusal;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** All counters and maps. Map entries are immutable, so a snapshot only copies references. */
public final class CountersAndMaps {
    private final LongSupplier sequence;
    private final Limits limits;
    private final MachineObserver observer;
    final Map<String, Long> counters = new TreeMap<>();
    final Map<String, NavigableMap<String, EntryState>> maps = new TreeMap<>();

    public CountersAndMaps(LongSupplier sequence, Limits limits, MachineObserver observer) {
        this.sequence = sequence;
        this.limits = limits;
        this.observer = observer;
    }

    public int names() {
        return counters.size() + maps.size();
    }

    public CounterReply counter(String name) {
        return CounterReply.newBuilder()
                .setValue(counters.getOrDefault(name, 0L))
                .build();
    }

    public CounterReply change(ChangeCounter change, int namesLeft) throws RefusedException {
        long value = counters.getOrDefault(change.getName(), 0L);
        if (change.hasExpected() && value != change.getExpected()) {
            return CounterReply.newBuilder().setValue(value).build();
        }
        long next = change.hasExpected() ? change.getOperand() : value + change.getOperand();
        if (next == 0) {
            counters.remove(change.getName());
        } else {
            requireName(counters.containsKey(change.getName()), namesLeft);
            counters.put(change.getName(), next);
        }
        return CounterReply.newBuilder().setValue(next).setChanged(true).build();
    }

    public EntryReply entry(String map, String key) {
        EntryReply.Builder reply = EntryReply.newBuilder();
        find(map, key).ifPresent(reply::setEntry);
        return reply.build();
    }

    public KeysReply keys(KeysQuery query) {
        boolean isContinued = query.hasAfter() && query.getAfter().compareTo(query.getPrefix()) >= 0;
        KeysReply.Builder reply = KeysReply.newBuilder();
        keysFrom(query, isContinued ? query.getAfter() : query.getPrefix(), !isContinued)
                .limit(Math.min(Integer.toUnsignedLong(query.getLimit()), Limits.KEYS_MAX))
                .forEachOrdered(reply::addKeys);
        return reply.build();
    }

    public int count(KeysQuery query) {
        return query.getPrefix().isEmpty()
                ? entries(query.getMap()).size()
                : (int) keysFrom(query, query.getPrefix(), true).count();
    }

    private Stream<String> keysFrom(KeysQuery query, String from, boolean isIncluded) {
        return entries(query.getMap()).tailMap(from, isIncluded).keySet().stream()
                .takeWhile(key -> key.startsWith(query.getPrefix()));
    }

    private NavigableMap<String, EntryState> entries(String map) {
        return maps.getOrDefault(map, Collections.emptyNavigableMap());
    }

    public EntryReply change(ChangeEntry change, long index, int namesLeft) throws RefusedException {
        Optional<EntryState> before = find(change.getMap(), change.getKey());
        EntryReply.Builder reply = EntryReply.newBuilder();
        before.ifPresent(reply::setEntry);
        long version = before.map(EntryState::getVersion).orElse(0L);
        boolean isMeant = !change.hasExpectedVersion() || change.getExpectedVersion() == version;
        boolean isNothing = !change.hasValue() && before.isEmpty();
        if (!isMeant || isNothing) {
            return reply.setChanged(isMeant).build();
        }
        if (change.hasValue()) {
            checkWrite(change, before.isPresent(), namesLeft);
        }
        long next = sequence.getAsLong();
        write(change, next);
        observer.entryChanged(change.getMap(), change.getKey(), value(change), next, index);
        return reply.setChanged(true).setVersion(next).build();
    }

    private static Optional<Bytes> value(ChangeEntry change) {
        return change.hasValue() ? Optional.of(bytes(change.getValue())) : Optional.empty();
    }

    private void write(ChangeEntry change, long version) {
        if (change.hasValue()) {
            restore(EntryState.newBuilder()
                    .setMap(change.getMap())
                    .setKey(change.getKey())
                    .setValue(change.getValue())
                    .setVersion(version)
                    .build());
            return;
        }
        Map<String, EntryState> entries = maps.get(change.getMap());
        if (entries != null) {
            entries.remove(change.getKey());
            if (entries.isEmpty()) {
                maps.remove(change.getMap());
            }
        }
    }

    private void checkWrite(ChangeEntry change, boolean exists, int namesLeft) throws RefusedException {
        if (change.getValue().size() > limits.valueBytes()) {
            throw new RefusedException(
                    Refusal.Reason.LIMIT,
                    "the value has " + change.getValue().size() + " bytes; the maximum is " + limits.valueBytes());
        }
        Map<String, EntryState> entries = maps.get(change.getMap());
        requireName(entries != null, namesLeft);
        if (!exists && entries != null && entries.size() >= limits.entries()) {
            throw new RefusedException(
                    Refusal.Reason.LIMIT, "'" + change.getMap() + "' already has " + limits.entries() + " entries");
        }
    }

    private void requireName(boolean isThere, int namesLeft) throws RefusedException {
        if (!isThere && namesLeft < 1) {
            throw new RefusedException(Refusal.Reason.LIMIT, "there are already " + limits.names() + " names");
        }
    }

    void restore(EntryState entry) {
        maps.computeIfAbsent(entry.getMap(), _ -> new TreeMap<>()).put(entry.getKey(), entry);
    }

    private Optional<EntryState> find(String map, String key) {
        return Optional.ofNullable(entries(map).get(key));
    }

    public static Bytes bytes(ByteString value) {
        return Bytes.wrap(value.toByteArray());
    }

    /** Returns the value of an entry for a message, without a copy. */
    public static ByteString toByteString(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.asByteBuffer());
    }
}
