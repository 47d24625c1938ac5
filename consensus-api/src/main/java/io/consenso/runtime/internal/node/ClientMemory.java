// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.PeerId;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.MemoryBudget.Account;
import io.consenso.spi.MemoryBudget.Use;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Draws the requests of a node's remote clients from the budget. The first small requests of a client have an account
 * of their own for each {@link Kind}, so that other clients cannot displace them. All further requests share the account of
 * their group, so that one group cannot displace the others, however many clients it has. Thread-safe.
 */
public final class ClientMemory {
    private final MemoryBudget budget;

    /** The clients that hold memory. Guarded by this. */
    private final Map<Owner, Account> clients = new HashMap<>();

    /** The kinds of requests that cannot displace each other. */
    public enum Kind {
        COMMANDS,
        RENEWALS,
        /** All other queries and calls. */
        CALLS
    }

    private record Owner(PeerId client, Kind kind) {}

    ClientMemory(MemoryBudget budget) {
        this.budget = budget;
    }

    public Account openGroup() {
        return budget.open(Use.CLIENT_REQUESTS);
    }

    /** Takes memory, if there is room. Returns what releases it, which must run exactly once. */
    public synchronized Optional<Runnable> tryAcquire(PeerId peer, Kind kind, Account group, long bytes) {
        Owner client = new Owner(peer, kind);
        Account known = clients.get(client);
        Account own = known == null ? budget.open(Use.CLIENT_REQUESTS) : known;
        if (own.heldBytes() + bytes > MemoryBudget.MODEST_BYTES) {
            return group.tryAcquire(bytes) ? Optional.of(() -> group.release(bytes)) : Optional.empty();
        }
        if (!own.tryAcquire(bytes)) {
            return Optional.empty();
        }
        clients.put(client, own);
        return Optional.of(() -> release(client, own, bytes));
    }

    private synchronized void release(Owner client, Account own, long bytes) {
        own.release(bytes);
        if (own.heldBytes() == 0) {
            clients.remove(client);
        }
    }
}
