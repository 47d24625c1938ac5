// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.remote;

import io.consenso.PeerId;
import io.consenso.runtime.proto.ClientReply;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes a forwarded request at most once, however late or often it arrives. A request needs a ticket that this process
 * has issued and still knows. So neither a restart nor the limit on this table lets a copy through. Not thread-safe.
 */
final class RequestDeduplicator {
    private static final int COUNT_MAX = 1_024;

    /** The least recently used one is first. */
    private final Map<Long, Ticket> issued = new LinkedHashMap<>(2, 0.75f, true);

    private static final class Ticket {
        private final PeerId owner;
        private @Nullable CompletableFuture<ClientReply> reply;

        Ticket(PeerId owner) {
            this.owner = owner;
        }
    }

    /** @param number is random, and not 0 */
    void issue(long number, PeerId owner) {
        issued.put(number, new Ticket(owner));
        if (issued.size() > COUNT_MAX) {
            issued.remove(issued.keySet().iterator().next());
        }
    }

    /** Begins the request if the ticket is unused. Returns its reply, or empty if the ticket is unknown. */
    Optional<CompletableFuture<ClientReply>> redeem(
            long number, PeerId from, Supplier<CompletableFuture<ClientReply>> begin) {
        Ticket ticket = issued.get(number);
        if (ticket == null || !ticket.owner.equals(from)) {
            return Optional.empty();
        }
        if (ticket.reply == null) {
            ticket.reply = begin.get();
        }
        return Optional.of(ticket.reply);
    }
}
