// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service.internal.state;

import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.coordination.service.proto.CoordinationCommand;
import io.consenso.coordination.service.proto.Enter;
import io.consenso.coordination.service.proto.Format1Messages.SessionExpire;
import io.consenso.coordination.service.proto.Format1Messages.SessionLease;
import io.consenso.coordination.service.proto.Format1Messages.SessionRequest;
import io.consenso.coordination.service.proto.Format1Messages.SingleLeave;
import io.consenso.coordination.service.proto.LeaseHolderState;
import io.consenso.coordination.service.proto.Leave;
import io.consenso.coordination.service.proto.QueueState;
import io.consenso.coordination.service.proto.RequestName;
import io.consenso.coordination.service.proto.RequestPlace;
import io.consenso.coordination.service.proto.RequestState;
import io.consenso.coordination.service.proto.StateItem;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Translates the commands and snapshots of a {@code CoordinationMachine} of storage format 1.
 *
 * <p>In that format, requests belong to the session of a replica. Each such session becomes a client with an even id,
 * which no {@code CoordinationClient} has. The state needs nothing else, so snapshots store these clients, and other
 * clients expire them, like any other.
 *
 * <p>Each renewal of a session's lease takes a number from the sequence of tokens and versions. Later commands name
 * these numbers, so the translation must take them too. The latest one is the client's {@link LeaseHolder#lastHeard}.
 */
public final class Format1 {
    private Format1() {}

    /**
     * Returns whether the command needs {@link #translate}. No command of format 1 names a client. Of the other
     * commands, only expiries and the changes of a closed client name none. A change has the same bytes in both formats,
     * and the same effect unless its session has a lease. Only sessions of format 1 have one, and they end with their
     * process.
     */
    public static boolean isNeeded(CoordinationCommand command, long session, WaitQueues queues) {
        if (command.getClient() != 0 || session == 0) {
            return false;
        }
        return switch (command.getCommandCase()) {
            case ENTER, LEAVE -> true;
            // The field has another wire type in format 1, so it is absent.
            case EXPIRE -> command.getExpire().getClient() == 0;
            case KEEP_ALIVE, CHANGE_COUNTER, CHANGE_ENTRY, COMMAND_NOT_SET ->
                queues.holders.containsKey(client(session));
        };
    }

    /** Renews the lease of the session, and returns a command that has the remaining effect of this one. */
    public static CoordinationCommand translate(
            CoordinationCommand command, long session, WaitQueues queues, LongSupplier sequence)
            throws InvalidProtocolBufferException {
        if (command.hasExpire()) {
            return expire(SessionExpire.parseFrom(command.getExpire().toByteString()), queues);
        }
        if (queues.holders.containsKey(client(session))) {
            queues.heard(client(session), sequence.getAsLong());
        }
        return switch (command.getCommandCase()) {
            case ENTER -> enter(command.getEnter(), session, queues);
            case LEAVE -> leave(SingleLeave.parseFrom(command.getLeave().toByteString()), queues);
            case KEEP_ALIVE, EXPIRE, CHANGE_COUNTER, CHANGE_ENTRY, COMMAND_NOT_SET -> command;
        };
    }

    private static CoordinationCommand enter(Enter enter, long session, WaitQueues queues) {
        RequestId id = find(new QueueKey(enter.getKind(), enter.getName()), enter.getRequest(), queues)
                .orElseGet(() -> id(client(session), enter.getRequest()));
        return CoordinationCommand.newBuilder()
                .setEnter(enter.toBuilder().setRequest(id.toProto()))
                .build();
    }

    private static CoordinationCommand leave(SingleLeave leave, WaitQueues queues) {
        QueueKey key = new QueueKey(leave.getKind(), leave.getName());
        return leave(find(key, leave.getRequest(), queues).stream().map(id -> new Place(key, id)));
    }

    private static CoordinationCommand expire(SessionExpire expire, WaitQueues queues) {
        LeaseHolder holder = queues.holders.get(client(expire.getSession()));
        if (holder == null || holder.lastHeard() != expire.getRenewal()) {
            return leave(Stream.empty());
        }
        return leave(newestFirst(holder, queues).stream());
    }

    private static CoordinationCommand leave(Stream<Place> places) {
        Leave.Builder leave = Leave.newBuilder();
        places.forEach(place -> leave.addPlaces(RequestPlace.newBuilder()
                .setKind(place.key().kind())
                .setName(place.key().name())
                .setRequest(place.id().toProto())));
        return CoordinationCommand.newBuilder().setLeave(leave).build();
    }

    /** Removes the waiting requests of a session that has ended, and returns whether there were any. Grants stay. */
    public static boolean removeWaiting(long session, WaitQueues queues) {
        LeaseHolder holder = queues.holders.get(client(session));
        if (holder == null) {
            return false;
        }
        boolean hasRemoved = false;
        for (Place place : newestFirst(holder, queues)) {
            WaitQueue queue = queues.queues.get(place.key());
            if (queue != null && queue.waiting.containsKey(place.id())) {
                hasRemoved |= queues.leave(place.key(), place.id()).isPresent();
            }
        }
        return hasRemoved;
    }

    /**
     * Returns the requests in the order in which format 1 removes them. Its snapshots keep their order only within each
     * queue. Across queues, the numbers of the requests decide, so that the result does not depend on a snapshot. They
     * are in the order of the log unless a request was sent again or a replica had several clients. Then the requests
     * that are granted next can receive the same tokens in another order.
     */
    private static List<Place> newestFirst(LeaseHolder holder, WaitQueues queues) {
        List<Map.Entry<RequestId, Deque<Place>>> turns = new ArrayList<>();
        for (QueueKey key : holder.queues()) {
            WaitQueue queue = Objects.requireNonNull(queues.queues.get(key));
            Deque<Place> ofQueue = new ArrayDeque<>();
            Stream.concat(queue.granted.keySet().stream(), queue.waiting.keySet().stream())
                    .filter(id -> id.client() == holder.client())
                    .forEachOrdered(id -> {
                        ofQueue.push(new Place(key, id));
                        turns.add(Map.entry(id, ofQueue));
                    });
        }
        turns.sort(Map.Entry.comparingByKey(Comparator.reverseOrder()));
        List<Place> places = new ArrayList<>();
        turns.forEach(turn -> places.add(turn.getValue().pop()));
        return places;
    }

    /** Finds a request of any session: a process repeats or withdraws its requests also after its session has ended. */
    private static Optional<RequestId> find(QueueKey key, RequestName name, WaitQueues queues) {
        WaitQueue queue = queues.queues.get(key);
        return queue == null
                ? Optional.empty()
                : queues.holders.keySet().stream()
                        .map(client -> id(client, name))
                        .filter(id -> queue.find(id).isPresent())
                        .findFirst();
    }

    /** Returns the item of a snapshot in the current format. A session is an unknown field, because of its wire type. */
    static StateItem translate(StateItem item) throws InvalidProtocolBufferException {
        if (item.getHolder().getUnknownFields().hasField(SessionLease.SESSION_FIELD_NUMBER)) {
            SessionLease lease = SessionLease.parseFrom(item.getHolder().toByteString());
            return StateItem.newBuilder()
                    .setHolder(LeaseHolderState.newBuilder()
                            .setClient(client(lease.getSession()))
                            .setTtlMillis(lease.getTtlMillis())
                            .setLastHeard(lease.getRenewal()))
                    .build();
        }
        QueueState queue = item.getQueue();
        if (!hasSessions(queue.getGrantedList()) && !hasSessions(queue.getWaitingList())) {
            return item;
        }
        return StateItem.newBuilder()
                .setQueue(queue.toBuilder()
                        .clearGranted()
                        .addAllGranted(translate(queue.getGrantedList()))
                        .clearWaiting()
                        .addAllWaiting(translate(queue.getWaitingList())))
                .build();
    }

    private static boolean hasSessions(List<RequestState> requests) {
        return !requests.isEmpty()
                && requests.getFirst().getUnknownFields().hasField(SessionRequest.SESSION_FIELD_NUMBER);
    }

    private static List<RequestState> translate(List<RequestState> requests) throws InvalidProtocolBufferException {
        List<RequestState> translated = new ArrayList<>();
        for (RequestState state : requests) {
            SessionRequest request = SessionRequest.parseFrom(state.toByteString());
            RequestId id = id(client(request.getSession()), request.getRequest());
            translated.add(
                    new QueuedRequest(id, request.getOwner(), request.getPermits(), request.getToken()).toProto());
        }
        return translated;
    }

    private static long client(long session) {
        return Long.MIN_VALUE + 2 * session;
    }

    /** A name consists of a random number and a count. Their sum is as unique as the random number. */
    private static RequestId id(long client, RequestName name) {
        return new RequestId(client, name.getClient() + name.getNumber());
    }

    private record Place(QueueKey key, RequestId id) {}
}
