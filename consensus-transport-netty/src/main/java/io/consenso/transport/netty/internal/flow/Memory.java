// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.flow;

import io.consenso.spi.MemoryBudget;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** The memory budget that the connections of one transport share. Thread-safe. */
public final class Memory {
    private final AtomicLong inputShortages = new AtomicLong();
    private final AtomicLong outputShortages = new AtomicLong();
    private final Consumer<MemoryBudget> whenSet;
    private volatile MemoryBudget budget;

    /** @param budget applies until a node sets its own */
    public Memory(MemoryBudget budget) {
        this(budget, _ -> {});
    }

    /** @param whenSet gets the budget of the node */
    public Memory(MemoryBudget budget, Consumer<MemoryBudget> whenSet) {
        this.budget = budget;
        this.whenSet = whenSet;
    }

    MemoryBudget budget() {
        return budget;
    }

    public void setBudget(MemoryBudget ofNode) {
        budget = ofNode;
        whenSet.accept(ofNode);
    }

    /** Rises while a client waits for memory that the frames of other clients hold. */
    AtomicLong inputShortages() {
        return inputShortages;
    }

    /** Rises when a frame for a client finds no room because of the frames for other clients. */
    AtomicLong outputShortages() {
        return outputShortages;
    }

    Share share(MemoryBudget.Use use) {
        return new Share(use);
    }

    /** The account of one queue. Connections can be older than the node, so it follows a change of the budget. */
    final class Share {
        private final MemoryBudget.Use use;
        private volatile MemoryBudget source = budget;
        private volatile MemoryBudget.Account account;
        private boolean isClosed;

        private Share(MemoryBudget.Use use) {
            this.use = use;
            account = source.open(use);
        }

        /** Returns the account for new bytes. Release them on the same account. */
        MemoryBudget.Account account() {
            if (source != budget) {
                reopen();
            }
            return account;
        }

        private synchronized void reopen() {
            MemoryBudget now = budget;
            if (source != now && !isClosed) {
                account = now.open(use);
                source = now;
            }
        }

        synchronized void close() {
            isClosed = true;
            account.close();
        }
    }
}
