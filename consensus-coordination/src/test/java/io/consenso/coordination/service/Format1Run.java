// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.coordination.service.proto.EntryState;
import io.consenso.coordination.service.proto.LeaseHolderState;
import io.consenso.coordination.service.proto.QueueState;
import io.consenso.coordination.service.proto.RequestState;
import io.consenso.coordination.service.proto.StateItem;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A recorded run of the machine of 0.1. The head of {@code format1-runs.txt} describes the lines.
 *
 * @param name identifies the run in messages
 * @param entries the log; each entry is a command or the end of a session
 * @param states the states of that machine, by the number of applied entries
 * @param snapshots its snapshots, by the number of applied entries
 */
record Format1Run(
        String name,
        List<Consumer<CoordinationMachine>> entries,
        NavigableMap<Integer, String> states,
        NavigableMap<Integer, Bytes> snapshots) {

    static List<Format1Run> parse(Stream<String> lines) {
        List<Format1Run> runs = new ArrayList<>();
        lines.filter(line -> !line.startsWith("#")).forEachOrdered(line -> {
            if (line.startsWith("run ")) {
                runs.add(new Format1Run(line, new ArrayList<>(), new TreeMap<>(), new TreeMap<>()));
            } else {
                runs.getLast().add(line);
            }
        });
        return runs;
    }

    private void add(String line) {
        String[] words = line.split(" ", -1);
        switch (words[0]) {
            case "command" -> {
                Command command = new Command(entries.size() + 1L, 0, 0, 0, Long.parseLong(words[1]), decode(words[2]));
                entries.add(machine -> machine.apply(command));
            }
            case "end" -> entries.add(machine -> machine.sessionExpired(Long.parseLong(words[1]), 0));
            case "state" -> states.put(entries.size(), line.substring("state ".length()));
            case "snapshot" -> snapshots.put(entries.size(), decode(words[1]));
            default -> throw new IllegalArgumentException(line);
        }
    }

    private static Bytes decode(String base64) {
        return Bytes.wrap(Base64.getDecoder().decode(base64));
    }

    /** Returns a machine that has restored the recorded snapshot after this number of entries. */
    CoordinationMachine startAt(int applied) {
        return applied == 0 ? new CoordinationMachine() : restored(snapshots.get(applied));
    }

    @Override
    public String toString() {
        return name;
    }

    static CoordinationMachine restored(Bytes snapshot) {
        try {
            CoordinationMachine machine = new CoordinationMachine();
            machine.restore(new ByteArrayInputStream(snapshot.toArray()));
            return machine;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Bytes snapshot(CoordinationMachine machine) {
        try {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            machine.snapshot().writeTo(out);
            return Bytes.wrap(out.toByteArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<StateItem> items(CoordinationMachine machine) {
        try {
            InputStream in = new ByteArrayInputStream(snapshot(machine).toArray());
            List<StateItem> items = new ArrayList<>();
            while (in.available() > 0) {
                items.add(StateItem.parseDelimitedFrom(in));
            }
            return items;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the state in the notation of the recording. */
    static String describe(CoordinationMachine machine) {
        Map<Long, Long> renewals = new HashMap<>();
        List<String> parts = new ArrayList<>();
        for (StateItem item : items(machine)) {
            parts.add(
                    switch (item.getItemCase()) {
                        case HOLDER -> {
                            LeaseHolderState holder = item.getHolder();
                            renewals.put(holder.getClient(), holder.getLastHeard());
                            yield "lease @" + holder.getLastHeard() + " " + holder.getTtlMillis() + "ms";
                        }
                        case QUEUE -> describe(item.getQueue(), renewals);
                        case COUNTER ->
                            item.getCounter().getName() + "="
                                    + item.getCounter().getValue();
                        case ENTRY -> describe(item.getEntry());
                        case END, ITEM_NOT_SET -> "sequence " + item.getEnd().getSequence();
                    });
        }
        return String.join("; ", parts);
    }

    private static String describe(QueueState queue, Map<Long, Long> renewals) {
        StringBuilder text = new StringBuilder(queue.getKind() + " " + queue.getName() + " of " + queue.getCapacity());
        for (RequestState request : requests(queue)) {
            text.append(" " + request.getOwner() + "*" + request.getPermits())
                    .append("@" + renewals.get(request.getId().getClient()) + "#" + request.getToken());
        }
        return text.toString();
    }

    private static String describe(EntryState entry) {
        return entry.getMap() + "." + entry.getKey() + "=" + entry.getValue().toStringUtf8() + " v"
                + entry.getVersion();
    }

    static List<RequestState> requests(QueueState queue) {
        return Stream.concat(queue.getGrantedList().stream(), queue.getWaitingList().stream())
                .toList();
    }
}
