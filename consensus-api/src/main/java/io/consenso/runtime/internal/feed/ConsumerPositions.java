// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.runtime.proto.ConsumerChange;
import io.consenso.runtime.proto.ConsumerReport;
import io.consenso.runtime.proto.StoredConsumer;
import io.consenso.runtime.proto.StoredConsumers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The replicated table of the named consumers. A runner claims a consumer through the log. From then on, only that runner
 * changes the position, and only forwards. The apply lane changes the table, and any thread reads it without a lock.
 */
public final class ConsumerPositions {
    /** A constant, because it must be equal on all replicas. */
    static final int COUNT_MAX = 64;

    static final Place FIRST = Place.after(0);

    /** Sorted by name. Replaced, and never changed. */
    private volatile Map<String, Stored> table = Map.of();

    /** The place after the newest event. */
    private volatile Place end = FIRST;

    /** Whether a consumer may have handled all events. */
    private boolean isAnyIdle;

    /** See {@link StoredConsumer}. */
    record Stored(long runner, Place handled, long createdAt, long waitingFrom) {
        /** Returns whether no runner has stored a position yet. */
        boolean isNew() {
            return createdAt != 0;
        }
    }

    @Nullable
    Stored get(String name) {
        return table.get(name);
    }

    List<String> names() {
        return List.copyOf(table.keySet());
    }

    boolean hasRoomFor(String name) {
        Map<String, Stored> now = table;
        return now.size() < COUNT_MAX || now.containsKey(name);
    }

    /** Returns the position and the lag of each consumer, sorted by name. */
    public List<ConsumerReport> reports() {
        return table.entrySet().stream()
                .map(each -> ConsumerReport.newBuilder()
                        .setName(each.getKey())
                        .setHandled(each.getValue().handled().stored())
                        .setLag(lag(each.getKey()))
                        .build())
                .toList();
    }

    /** Returns the number of log entries from the slowest consumer to the newest event, or 0 if no event waits. */
    public long lag() {
        return table.keySet().stream().mapToLong(this::lag).max().orElse(0);
    }

    long lag(String name) {
        Stored stored = table.get(name);
        return stored == null || stored.waitingFrom() == 0 ? 0 : Math.max(1, end.index() - stored.waitingFrom() + 1);
    }

    /** Records that an entry has emitted this many events. */
    public void emitted(long index, int count) {
        end = new Place(index, count);
        if (isAnyIdle) {
            // The entries without events before this one are no lag.
            isAnyIdle = false;
            Map<String, Stored> next = new TreeMap<>(table);
            next.replaceAll((_, stored) -> stored.waitingFrom() == 0
                    ? new Stored(stored.runner(), stored.handled(), stored.createdAt(), index)
                    : stored);
            table = next;
        }
    }

    /** Applies a change in the entry with this index. */
    public void apply(long index, ConsumerChange change) {
        String name = change.getName();
        Map<String, Stored> next = new TreeMap<>(table);
        Stored before = next.get(name);
        switch (change.getChangeCase()) {
            case REMOVE -> next.remove(name);
            case CLAIM -> {
                if (before != null) {
                    next.put(
                            name,
                            new Stored(change.getRunner(), before.handled(), before.createdAt(), before.waitingFrom()));
                } else if (hasRoomFor(name)) {
                    next.put(name, at(FIRST, change.getRunner(), index));
                }
            }
            case HANDLED -> {
                if (before != null
                        && change.getRunner() == before.runner()
                        && (before.isNew() || before.handled().isBefore(Place.ofStored(change.getHandled())))) {
                    next.put(name, at(Place.ofStored(change.getHandled()), before.runner(), 0));
                }
            }
            case CHANGE_NOT_SET -> {}
        }
        table = next;
    }

    private Stored at(Place handled, long runner, long createdAt) {
        boolean isIdle = !handled.isBefore(end);
        isAnyIdle |= isIdle;
        return new Stored(runner, handled, createdAt, isIdle ? 0 : handled.index());
    }

    /** Returns empty if the group has had neither consumers nor events. */
    Optional<StoredConsumers> capture() {
        StoredConsumers.Builder all = StoredConsumers.newBuilder().setFeedEnd(end.stored());
        table.forEach((name, stored) -> all.addConsumers(StoredConsumer.newBuilder()
                .setName(name)
                .setRunner(stored.runner())
                .setHandled(stored.handled().stored())
                .setCreatedAt(stored.createdAt())
                .setWaitingFrom(stored.waitingFrom())));
        return table.isEmpty() && end.equals(FIRST) ? Optional.empty() : Optional.of(all.build());
    }

    void restore(StoredConsumers all) {
        Map<String, Stored> next = new TreeMap<>();
        for (StoredConsumer each : all.getConsumersList()) {
            next.put(
                    each.getName(),
                    new Stored(
                            each.getRunner(),
                            Place.ofStored(each.getHandled()),
                            each.getCreatedAt(),
                            each.getWaitingFrom()));
        }
        end = all.hasFeedEnd() ? Place.ofStored(all.getFeedEnd()) : FIRST;
        isAnyIdle = !next.isEmpty();
        table = next;
    }
}
