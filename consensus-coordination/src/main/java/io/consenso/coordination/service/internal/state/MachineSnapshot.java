// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service.internal.state;

import io.consenso.ReplicatedState;
import io.consenso.coordination.service.proto.CounterState;
import io.consenso.coordination.service.proto.EntryState;
import io.consenso.coordination.service.proto.LeaseHolderState;
import io.consenso.coordination.service.proto.QueueState;
import io.consenso.coordination.service.proto.StateEnd;
import io.consenso.coordination.service.proto.StateItem;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The state at one moment. It is immutable, so it can be written while the machine applies further commands. */
public final class MachineSnapshot implements ReplicatedState.Snapshot {
    private final List<LeaseHolderState> holders = new ArrayList<>();
    private final List<QueueState> queues = new ArrayList<>();
    private final List<CounterState> counters = new ArrayList<>();
    private final List<EntryState> entries = new ArrayList<>();
    private final StateEnd end;

    public MachineSnapshot(WaitQueues from, CountersAndMaps values, StateEnd end) {
        this.end = end;
        from.holders.values().forEach(holder -> holders.add(toProto(holder)));
        from.queues.forEach((key, queue) -> queues.add(toProto(key, queue)));
        values.counters.forEach((name, value) -> counters.add(
                CounterState.newBuilder().setName(name).setValue(value).build()));
        for (Map<String, EntryState> map : values.maps.values()) {
            entries.addAll(map.values());
        }
    }

    private static LeaseHolderState toProto(LeaseHolder holder) {
        return LeaseHolderState.newBuilder()
                .setClient(holder.client())
                .setTtlMillis(holder.ttlMillis())
                .setLastHeard(holder.lastHeard())
                .build();
    }

    private static QueueState toProto(QueueKey key, WaitQueue queue) {
        QueueState.Builder state =
                QueueState.newBuilder().setKind(key.kind()).setName(key.name()).setCapacity(queue.capacity());
        queue.granted.values().forEach(queued -> state.addGranted(queued.toProto()));
        queue.waiting.values().forEach(queued -> state.addWaiting(queued.toProto()));
        return state.build();
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        for (LeaseHolderState holder : holders) {
            StateItem.newBuilder().setHolder(holder).build().writeDelimitedTo(out);
        }
        for (QueueState queue : queues) {
            StateItem.newBuilder().setQueue(queue).build().writeDelimitedTo(out);
        }
        for (CounterState counter : counters) {
            StateItem.newBuilder().setCounter(counter).build().writeDelimitedTo(out);
        }
        for (EntryState entry : entries) {
            StateItem.newBuilder().setEntry(entry).build().writeDelimitedTo(out);
        }
        StateItem.newBuilder().setEnd(end).build().writeDelimitedTo(out);
    }

    /** Reads a snapshot into empty queues and maps. Returns its last item. */
    public static StateEnd read(InputStream in, WaitQueues queues, CountersAndMaps values) throws IOException {
        while (true) {
            StateItem item = StateItem.parseDelimitedFrom(in);
            if (item == null) {
                throw new EOFException("the snapshot of the coordination service is incomplete");
            }
            item = Format1.translate(item);
            switch (item.getItemCase()) {
                case HOLDER -> add(item.getHolder(), queues);
                case QUEUE -> add(item.getQueue(), queues);
                case COUNTER ->
                    values.counters.put(
                            item.getCounter().getName(), item.getCounter().getValue());
                case ENTRY -> values.restore(item.getEntry());
                case END -> {
                    return item.getEnd();
                }
                case ITEM_NOT_SET ->
                    throw new IOException("the snapshot is from an unknown version of the coordination service");
            }
        }
    }

    private static void add(LeaseHolderState state, WaitQueues queues) {
        queues.holders.put(
                state.getClient(), new LeaseHolder(state.getClient(), state.getTtlMillis(), state.getLastHeard()));
    }

    private static void add(QueueState state, WaitQueues queues) {
        List<QueuedRequest> requests = new ArrayList<>();
        state.getGrantedList().forEach(queued -> requests.add(QueuedRequest.of(queued)));
        state.getWaitingList().forEach(queued -> requests.add(QueuedRequest.of(queued)));
        queues.restore(new QueueKey(state.getKind(), state.getName()), state.getCapacity(), requests);
    }
}
