// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.EffectSource;
import io.consenso.StateMachine;
import io.consenso.coordination.service.internal.state.CountersAndMaps;
import io.consenso.coordination.service.internal.state.Format1;
import io.consenso.coordination.service.internal.state.LeaseHolder;
import io.consenso.coordination.service.internal.state.Limits;
import io.consenso.coordination.service.internal.state.MachineObserver;
import io.consenso.coordination.service.internal.state.MachineSnapshot;
import io.consenso.coordination.service.internal.state.QueueKey;
import io.consenso.coordination.service.internal.state.QueuedRequest;
import io.consenso.coordination.service.internal.state.RecentEvents;
import io.consenso.coordination.service.internal.state.RefusedException;
import io.consenso.coordination.service.internal.state.RequestId;
import io.consenso.coordination.service.internal.state.WaitQueue;
import io.consenso.coordination.service.internal.state.WaitQueues;
import io.consenso.coordination.service.proto.ChangeCounter;
import io.consenso.coordination.service.proto.ChangeEntry;
import io.consenso.coordination.service.proto.ChangesQuery;
import io.consenso.coordination.service.proto.CoordinationCommand;
import io.consenso.coordination.service.proto.CoordinationQuery;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.coordination.service.proto.Done;
import io.consenso.coordination.service.proto.Enter;
import io.consenso.coordination.service.proto.Events;
import io.consenso.coordination.service.proto.Expire;
import io.consenso.coordination.service.proto.Leave;
import io.consenso.coordination.service.proto.LeaveReply;
import io.consenso.coordination.service.proto.QueueQuery;
import io.consenso.coordination.service.proto.QueueReply;
import io.consenso.coordination.service.proto.Refusal;
import io.consenso.coordination.service.proto.RequestPlace;
import io.consenso.coordination.service.proto.StateEnd;
import io.consenso.internal.calls.Leases;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The replicated state of all locks, semaphores, leader latches, barriers, counters and maps of a group. Pass it to a
 * replica, and to the {@link Coordination} in the same process.
 *
 * <p><b>Tokens.</b> Fencing tokens, the generations of barriers and the versions of map entries come from one sequence
 * in the replicated state. The index of the log entry is not enough, because one entry contains many commands, and a
 * lock may have several holders within one entry.
 *
 * <p><b>Leases.</b> Grants belong to a client, that is, to one {@link Coordination}, and not to the session of its
 * replica. The machine does not measure time: log time follows the leaders' wall clocks, which may jump by hours.
 * Instead, another client proposes to expire a client whose commands it has not seen for longer than the lease, by its
 * monotonic clock. The machine ignores the proposal if the log contains a newer command of that client.
 *
 * <p><b>Remote clients</b> query the recent events of the machine, of which it keeps at most 16 MiB.
 */
public final class CoordinationMachine implements StateMachine {
    private final Limits limits;
    private final Observers observers = new Observers();
    private WaitQueues queues;
    private CountersAndMaps values;
    private long sequence;

    /** The log entry with the last command, or {@link RecentEvents#UNKNOWN_INDEX}. Snapshots contain it. */
    private long lastIndex;

    private final RecentEvents events = new RecentEvents(() -> queues);

    /** Creates an empty state. */
    public CoordinationMachine() {
        this(Limits.DEFAULTS);
    }

    CoordinationMachine(Limits limits) {
        this.limits = limits;
        queues = new WaitQueues(this::next, limits, observers);
        values = new CountersAndMaps(this::next, limits, observers);
        observers.all.add(events);
    }

    private long next() {
        return ++sequence;
    }

    /**
     * Offers an {@link EffectSource} without effects, so that an outvoted replica halts by default. Also tells the replica
     * that it renews leases.
     */
    @Override
    public <T> Optional<T> feature(Class<T> type) {
        if (type == Leases.class) {
            return Optional.of(type.cast(Leases.FEATURE));
        }
        EffectSource source = _ -> {};
        return type == EffectSource.class ? Optional.of(type.cast(source)) : StateMachine.super.feature(type);
    }

    @Override
    public synchronized Bytes apply(Command command) {
        Leases.declare();
        lastIndex = command.index();
        events.begin(command.index());
        CoordinationReply.Builder reply = CoordinationReply.newBuilder();
        try {
            apply(command, CoordinationCommand.parseFrom(command.payload().asByteBuffer()), reply);
        } catch (InvalidProtocolBufferException _) {
            reply.setRefusal(Refusal.newBuilder()
                    .setReason(Refusal.Reason.MALFORMED)
                    .setText("not a command of the coordination service"));
        } catch (RefusedException refused) {
            reply.setRefusal(refused.toProto());
        }
        return Bytes.wrap(reply.build().toByteArray());
    }

    private void apply(Command command, CoordinationCommand parsed, CoordinationReply.Builder reply)
            throws RefusedException, InvalidProtocolBufferException {
        if (Format1.isNeeded(parsed, command.session(), queues)) {
            // This is a command of release 0.1. Released builds store no index in a snapshot after one, and snapshots
            // must be equal.
            lastIndex = RecentEvents.UNKNOWN_INDEX;
            execute(
                    Format1.translate(parsed, command.session(), queues, this::next),
                    command.index(),
                    this::next,
                    reply);
        } else {
            queues.heard(parsed.getClient(), command.index());
            execute(parsed, command.index(), command::index, reply);
        }
    }

    private void execute(CoordinationCommand parsed, long index, LongSupplier heardAt, CoordinationReply.Builder reply)
            throws RefusedException {
        switch (parsed.getCommandCase()) {
            case KEEP_ALIVE -> reply.setDone(Done.getDefaultInstance());
            case ENTER -> enter(parsed.getEnter(), heardAt, reply);
            case LEAVE -> leave(parsed.getLeave(), reply);
            case EXPIRE -> expire(parsed.getExpire(), reply);
            case CHANGE_COUNTER -> change(parsed.getChangeCounter(), reply);
            case CHANGE_ENTRY -> change(parsed.getChangeEntry(), index, reply);
            case COMMAND_NOT_SET -> throw new RefusedException(Refusal.Reason.MALFORMED, "no command");
        }
    }

    private void enter(Enter enter, LongSupplier heardAt, CoordinationReply.Builder reply) throws RefusedException {
        checkName(enter.getName());
        checkName(enter.getOwner());
        reply.setRequest(queues.enter(enter, heardAt, namesLeft()).toProto());
    }

    private void leave(Leave leave, CoordinationReply.Builder reply) {
        LeaveReply.Builder left = LeaveReply.newBuilder();
        for (RequestPlace place : leave.getPlacesList()) {
            queues.leave(new QueueKey(place.getKind(), place.getName()), RequestId.of(place.getRequest()))
                    .ifPresent(request -> left.addLeft(request.toProto()));
        }
        reply.setLeave(left);
    }

    private void expire(Expire expire, CoordinationReply.Builder reply) {
        queues.expire(expire.getClient(), expire.getLastHeard());
        reply.setDone(Done.getDefaultInstance());
    }

    private void change(ChangeCounter change, CoordinationReply.Builder reply) throws RefusedException {
        checkName(change.getName());
        reply.setCounter(values.change(change, namesLeft()));
    }

    private void change(ChangeEntry change, long index, CoordinationReply.Builder reply) throws RefusedException {
        checkName(change.getMap());
        checkName(change.getKey());
        reply.setEntry(values.change(change, index, namesLeft()));
    }

    private int namesLeft() {
        return limits.names() - queues.queues.size() - values.names();
    }

    private void checkName(String name) throws RefusedException {
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > limits.nameBytes()) {
            throw new RefusedException(
                    Refusal.Reason.LIMIT, "the name has " + bytes + " bytes; the maximum is " + limits.nameBytes());
        }
    }

    @Override
    public synchronized void sessionExpired(long session, long timeMillis) {
        if (Format1.removeWaiting(session, queues)) {
            restartAfter(RecentEvents.UNKNOWN_INDEX);
        }
    }

    /** Skips the tokens that an earlier history may have given out, at most one in each microsecond. */
    @Override
    public synchronized void historyBegan(long timeMillis) {
        sequence = Math.max(sequence, TimeUnit.MILLISECONDS.toMicros(timeMillis));
        restartAfter(RecentEvents.UNKNOWN_INDEX);
    }

    private void restartAfter(long index) {
        lastIndex = index;
        events.restartAfter(index);
    }

    @Override
    public synchronized Bytes query(Bytes query) {
        CoordinationQuery parsed;
        try {
            parsed = CoordinationQuery.parseFrom(query.asByteBuffer());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("not a query of the coordination service", e);
        }
        CoordinationReply.Builder reply = CoordinationReply.newBuilder();
        switch (parsed.getQueryCase()) {
            case COUNTER -> reply.setCounter(values.counter(parsed.getCounter()));
            case ENTRY ->
                reply.setEntry(values.entry(
                        parsed.getEntry().getMap(), parsed.getEntry().getKey()));
            case QUEUE -> reply.setQueue(queue(parsed.getQueue()));
            case CHANGES -> reply.setEvents(events(parsed.getChanges()));
            case KEYS -> reply.setKeys(values.keys(parsed.getKeys()));
            case KEY_COUNT -> reply.setKeyCount(values.count(parsed.getKeyCount()));
            case QUERY_NOT_SET -> reply.setDone(Done.getDefaultInstance());
        }
        return Bytes.wrap(reply.build().toByteArray());
    }

    private Events events(ChangesQuery query) {
        if (!query.hasEvents()) {
            throw new IllegalArgumentException(
                    "the client is too old to follow this group; upgrade it to 0.8 or newer");
        }
        return events.answer(query.getEvents());
    }

    private QueueReply queue(QueueQuery query) {
        QueueReply.Builder reply = QueueReply.newBuilder();
        WaitQueue queue = queues.queues.get(new QueueKey(query.getKind(), query.getName()));
        if (queue != null) {
            queue.granted.values().forEach(queued -> reply.addGranted(queued.toProto()));
            queue.waiting.values().forEach(queued -> reply.addWaiting(queued.toProto()));
        }
        return reply.build();
    }

    @Override
    public synchronized Snapshot snapshot() {
        StateEnd end = StateEnd.newBuilder()
                .setSequence(sequence)
                .setLastIndex(lastIndex)
                .build();
        return new MachineSnapshot(queues, values, end);
    }

    @Override
    public synchronized void restore(InputStream in) throws IOException {
        Leases.declare();
        WaitQueues newQueues = new WaitQueues(this::next, limits, observers);
        CountersAndMaps newValues = new CountersAndMaps(this::next, limits, observers);
        StateEnd end = MachineSnapshot.read(in, newQueues, newValues);
        sequence = end.getSequence();
        queues = newQueues;
        values = newValues;
        observers.restored();
        queues.forEachHolder(holder -> tell(holder, observers));
        restartAfter(end.getLastIndex());
    }

    private static void tell(LeaseHolder holder, MachineObserver observer) {
        observer.heard(holder.client(), holder.lastHeard(), holder.ttlMillis());
    }

    /** Adds an observer. Calls it at once for each client that holds or waits for something. */
    synchronized void addObserver(MachineObserver observer) {
        observers.all.add(observer);
        queues.forEachHolder(holder -> tell(holder, observer));
    }

    synchronized void removeObserver(MachineObserver observer) {
        observers.all.remove(observer);
    }

    /** Returns the request as this replica knows it. */
    synchronized Optional<QueuedRequest> find(QueueKey key, RequestId request) {
        return queues.find(key, request);
    }

    /** Returns the oldest granted request of the queue as this replica knows it. */
    synchronized Optional<QueuedRequest> first(QueueKey key) {
        return queues.first(key);
    }

    /** Forwards each event to all observers. */
    private static final class Observers implements MachineObserver {
        private final List<MachineObserver> all = new ArrayList<>();

        @Override
        public void heard(long client, long index, long ttlMillis) {
            all.forEach(each -> each.heard(client, index, ttlMillis));
        }

        @Override
        public void gone(long client) {
            all.forEach(each -> each.gone(client));
        }

        @Override
        public void entered(QueuedRequest request) {
            all.forEach(each -> each.entered(request));
        }

        @Override
        public void left(QueuedRequest request) {
            all.forEach(each -> each.left(request));
        }

        @Override
        public void settled(QueuedRequest request) {
            all.forEach(each -> each.settled(request));
        }

        @Override
        public void expired(QueuedRequest request) {
            all.forEach(each -> each.expired(request));
        }

        @Override
        public void firstChanged(QueueKey queue) {
            all.forEach(each -> each.firstChanged(queue));
        }

        @Override
        public void entryChanged(String map, String key, Optional<Bytes> value, long version, long index) {
            all.forEach(each -> each.entryChanged(map, key, value, version, index));
        }

        @Override
        public void restored() {
            all.forEach(MachineObserver::restored);
        }
    }
}
