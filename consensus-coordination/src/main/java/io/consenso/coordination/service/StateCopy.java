// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.Command;
import io.consenso.coordination.service.internal.state.CountersAndMaps;
import io.consenso.coordination.service.internal.state.RecentCommands;
import io.consenso.coordination.service.proto.Changes;
import io.consenso.coordination.service.proto.ChangesQuery;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.coordination.service.proto.Events;
import io.consenso.coordination.service.proto.EventsQuery;
import io.consenso.coordination.service.proto.LoggedCommand;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the whole state, which exists only while a member of an older build answers a remote client. Such a member
 * ignores the query for events, and sends its state or its {@link RecentCommands}. The copy answers in its place.
 */
final class StateCopy {
    private @Nullable CoordinationMachine machine;
    private long index;

    /** Returns a query that members of all builds answer. */
    ChangesQuery query(EventsQuery events) {
        ChangesQuery.Builder query = ChangesQuery.newBuilder().setEvents(events);
        return (machine == null ? query : query.setAfter(index)).build();
    }

    /** Returns the events from the reply to a query, which a replica has answered at this index or later. */
    Events events(ChangesQuery query, long indexMin, CoordinationReply reply) throws IOException {
        if (reply.hasEvents()) {
            machine = null;
            return reply.getEvents();
        } else if (!reply.hasChanges()) {
            throw new IOException("the reply has neither events nor changes");
        }
        Changes changes = reply.getChanges();
        CoordinationMachine copy = machine == null ? new CoordinationMachine() : machine;
        if (changes.hasSnapshot()) {
            copy.restore(changes.getSnapshot().newInput());
        }
        for (LoggedCommand command : changes.getCommandsList()) {
            copy.apply(new Command(command.getIndex(), 0, 0, 0, CountersAndMaps.bytes(command.getPayload())));
        }
        machine = copy;
        index = Math.max(indexMin, changes.getLastIndex());
        return copy.events(query.getEvents());
    }
}
