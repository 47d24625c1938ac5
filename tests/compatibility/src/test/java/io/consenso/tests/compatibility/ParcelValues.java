// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.Bytes;
import io.consenso.FeedEvent;
import io.consenso.GroupCalls;
import io.consenso.WaitingTimer;
import io.consenso.runtime.Replica;
import java.util.ArrayList;
import java.util.List;

/** Reads all that a group of {@link Parcels} has. The released builds run this class, so its lines must not change. */
final class ParcelValues {
    /** Begins the names of the timers that do not fire before or while a test opens the sample. */
    static final String WAITING = "waiting/";

    static final String CONSUMER = "outbox";

    private ParcelValues() {}

    /** Returns a line for each row, waiting timer and event. */
    static List<String> of(Replica replica) throws Exception {
        List<String> lines = new ArrayList<>();
        ask(replica, Parcels.ROWS).lines().forEach(row -> lines.add("row " + row));
        for (WaitingTimer timer : Waiting.get(replica.timers(WAITING, ""))) {
            lines.add((timer.isLease() ? "lease " : "timer ") + timer.name() + ", " + timer.millis() + ": "
                    + timer.command().toUtf8());
        }
        Feeds.first(count(replica, Parcels.EVENTS), replica).forEach(event -> lines.add(line(event)));
        return lines;
    }

    static String line(FeedEvent<Bytes> event) {
        return "event " + event.value().toUtf8() + ", next " + event.next();
    }

    static int count(GroupCalls group, String query) throws Exception {
        return Integer.parseInt(ask(group, query));
    }

    static String ask(GroupCalls group, String query) throws Exception {
        return Waiting.get(group.typed(Parcels.SCHEMA).query(query));
    }

    static String send(GroupCalls group, Parcels.Change change) throws Exception {
        return Waiting.get(group.typed(Parcels.SCHEMA).propose(change));
    }
}
