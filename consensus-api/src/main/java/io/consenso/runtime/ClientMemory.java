// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import io.consenso.PeerId;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.MemoryBudget.Account;
import io.consenso.spi.MemoryBudget.Use;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Draws the requests of a node's remote clients from the budget. The first small requests of a client have an account
 * of their own, so that other clients cannot displace them. All others share the account of their group, so that one
 * group cannot displace the others, however many clients it has. Thread-safe.
 */
final class ClientMemory {
    private final MemoryBudget budget;

    /** The clients that hold memory. Guarded by this. */
    private final Map<PeerId, Account> clients = new HashMap<>();

    ClientMemory(MemoryBudget budget) {
        this.budget = budget;
    }

    Account openGroup() {
        return budget.open(Use.CLIENT_REQUESTS);
    }

    /** Takes memory for a request, if there is room. Returns what releases it, which must run exactly once. */
    synchronized Optional<Runnable> tryAcquire(PeerId client, Account group, long bytes) {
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

    private synchronized void release(PeerId client, Account own, long bytes) {
        own.release(bytes);
        if (own.heldBytes() == 0) {
            clients.remove(client);
        }
    }
}
