// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service.internal.state;

import io.consenso.Bytes;
import io.consenso.coordination.service.proto.EntryChange;
import io.consenso.coordination.service.proto.Event;
import io.consenso.coordination.service.proto.Events;
import io.consenso.coordination.service.proto.EventsQuery;
import io.consenso.coordination.service.proto.LatchLeader;
import io.consenso.coordination.service.proto.LeaseHolderState;
import io.consenso.coordination.service.proto.QueueKind;
import io.consenso.coordination.service.proto.RequestState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The last events of a machine. Answers the queries of a {@code RemoteView} with those that concern its client. They are
 * not part of the replicated state, so a replica that has restored a snapshot has none.
 *
 * <p>Of a watched map, a client asks for the longest prefix that its watchers share. Every process expires dead
 * clients, so it also receives about 25 bytes for each client with a lease, at the start and at each renewal.
 *
 * <p>If the names and prefixes that a client watches exceed 30 KiB, it receives the changes of all maps.
 */
public final class RecentEvents implements MachineObserver {
    public static final long UNKNOWN_INDEX = 0;

    private static final long NEVER = Long.MAX_VALUE;
    private static final int BYTES_MAX = 16 << 20;
    private static final int OVERHEAD_BYTES = 256;
    private static final int PAGE_BYTES = 256 << 10;

    private final Supplier<WaitQueues> queues;
    private final ArrayDeque<Event> events = new ArrayDeque<>();
    private long completeAfter;
    private long lastIndex;
    private long bytes;

    /** The commands of a client in one log entry repeat this event. */
    private Event lastRenewal = Event.getDefaultInstance();

    /** @param queues returns the current queues of the machine */
    public RecentEvents(Supplier<WaitQueues> queues) {
        this.queues = queues;
    }

    /**
     * Forgets all events, because the state has changed without a command, at the log entry with this index. If that is
     * {@link #UNKNOWN_INDEX}, no query gets events until the next command.
     */
    public void restartAfter(long index) {
        events.clear();
        bytes = 0;
        lastIndex = index;
        completeAfter = index == UNKNOWN_INDEX ? NEVER : index;
    }

    /** Assigns the next events to this log entry. */
    public void begin(long index) {
        lastIndex = index;
        if (completeAfter == NEVER) {
            completeAfter = index;
        }
    }

    @Override
    public void heard(long client, long index, long ttlMillis) {
        Event renewal = lease(client, index, ttlMillis).build();
        if (!renewal.equals(lastRenewal)) {
            lastRenewal = renewal;
            add(renewal.toBuilder());
        }
    }

    @Override
    public void gone(long client) {
        lastRenewal = Event.getDefaultInstance();
        add(Event.newBuilder().setGone(client));
    }

    @Override
    public void entered(QueuedRequest request) {
        add(Event.newBuilder().setEntered(request.toProto()));
    }

    @Override
    public void settled(QueuedRequest request) {
        add(Event.newBuilder().setSettled(request.toProto()));
    }

    @Override
    public void left(QueuedRequest request) {
        add(Event.newBuilder().setLeft(request.toProto()));
    }

    @Override
    public void expired(QueuedRequest request) {
        add(Event.newBuilder().setExpired(request.toProto()));
    }

    @Override
    public void firstChanged(QueueKey queue) {
        if (queue.kind() == QueueKind.LEADER_LATCH) {
            add(leader(queue.name()));
        }
    }

    @Override
    public void entryChanged(String map, String key, Optional<Bytes> value, long version, long index) {
        EntryChange.Builder change =
                EntryChange.newBuilder().setMap(map).setKey(key).setVersion(version);
        value.map(CountersAndMaps::toByteString).ifPresent(change::setValue);
        add(Event.newBuilder().setEntry(change));
    }

    private static Event.Builder lease(long client, long lastHeard, long ttlMillis) {
        return Event.newBuilder()
                .setHeard(LeaseHolderState.newBuilder()
                        .setClient(client)
                        .setLastHeard(lastHeard)
                        .setTtlMillis(ttlMillis));
    }

    private Event.Builder leader(String latch) {
        LatchLeader.Builder leader = LatchLeader.newBuilder().setName(latch);
        queues.get()
                .first(new QueueKey(QueueKind.LEADER_LATCH, latch))
                .ifPresent(request -> leader.setLeader(request.toProto()));
        return Event.newBuilder().setLatch(leader);
    }

    private void add(Event.Builder next) {
        Event event = next.setIndex(lastIndex).build();
        events.add(event);
        bytes += event.getSerializedSize() + OVERHEAD_BYTES;
        while (bytes > BYTES_MAX) {
            Event oldest = events.remove();
            bytes -= oldest.getSerializedSize() + OVERHEAD_BYTES;
            completeAfter = Math.max(completeAfter, oldest.getIndex());
        }
    }

    public Events answer(EventsQuery query) {
        Events.Builder answer = Events.newBuilder().setLastIndex(lastIndex);
        if (completeAfter == NEVER) {
            return answer.setIsIndexUnknown(true).build();
        }
        if (query.hasAfter() && query.getAfter() >= completeAfter) {
            addPage(query, answer);
        } else {
            addState(query.getClient(), answer.setIsAfterGap(true));
        }
        // The events of a later page would replace a current leader with an earlier one.
        if (!answer.hasCutAfter()) {
            query.getLatchesList().forEach(latch -> answer.addEvents(leader(latch)));
        }
        return answer.build();
    }

    private void addState(long client, Events.Builder answer) {
        WaitQueues state = queues.get();
        state.forEachHolder(holder -> answer.addEvents(lease(holder.client(), holder.lastHeard(), holder.ttlMillis())));
        state.requestsOf(client)
                .forEach(request -> answer.addEvents(Event.newBuilder().setEntered(request.toProto())));
    }

    /** Adds the events of whole log entries, and of at least one. */
    private void addPage(EventsQuery query, Events.Builder answer) {
        List<Event> entry = new ArrayList<>();
        long pageBytes = 0;
        for (Event event : after(query.getAfter())) {
            if (!concerns(event, query)) {
                answer.setSkipsEntries(answer.getSkipsEntries() || event.hasEntry());
                continue;
            }
            if (!entry.isEmpty() && entry.getFirst().getIndex() != event.getIndex()) {
                answer.addAllEvents(entry);
                entry.clear();
            }
            pageBytes += event.getSerializedSize();
            if (pageBytes > PAGE_BYTES && answer.getEventsCount() > 0) {
                answer.setCutAfter(event.getIndex() - 1);
                return;
            }
            entry.add(event);
        }
        answer.addAllEvents(entry);
    }

    private Iterable<Event> after(long index) {
        ArrayDeque<Event> later = new ArrayDeque<>();
        for (Iterator<Event> backwards = events.descendingIterator(); backwards.hasNext(); ) {
            Event event = backwards.next();
            if (event.getIndex() <= index) {
                break;
            }
            later.addFirst(event);
        }
        return later;
    }

    private static boolean concerns(Event event, EventsQuery query) {
        return switch (event.getKindCase()) {
            case ENTERED -> isOwn(event.getEntered(), query);
            case SETTLED -> isOwn(event.getSettled(), query);
            case LEFT -> isOwn(event.getLeft(), query);
            case EXPIRED -> isOwn(event.getExpired(), query);
            case ENTRY -> query.getAllEntries() || isWatched(event.getEntry(), query);
            case HEARD, GONE, LATCH, KIND_NOT_SET -> true;
        };
    }

    private static boolean isOwn(RequestState request, EventsQuery query) {
        return request.getId().getClient() == query.getClient();
    }

    private static boolean isWatched(EntryChange change, EventsQuery query) {
        String prefix = query.getPrefixesMap().get(change.getMap());
        return prefix != null && change.getKey().startsWith(prefix);
    }
}
