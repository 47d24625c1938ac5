// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core;

import io.consenso.spi.Host;
import java.util.ArrayList;
import java.util.List;

/**
 * The named reasons for which a replica holds work back. A feature creates a {@link Hold} once, and takes and releases
 * it as needed. The core tests only whether a {@link Scope} is held, and does not know by which feature. Thread-safe.
 * Reading takes no lock.
 */
public final class Holds {
    private final Host host;
    private volatile List<Hold> taken = List.of();

    /** One bit for each scope that any hold covers now. */
    private volatile int heldScopes;

    /** What a hold stops. */
    public enum Scope {
        /** New commands fail at once, instead of waiting. */
        ADMISSION,
        /** The leader proposes no commands. Only entries that complete work or free space pass. */
        PROPOSALS,
        /** The leader logs no entry that lets data expire on a full disk. Such an entry passes {@link #PROPOSALS}. */
        EXPIRY,
        /** The leader begins no entry with commands. Commands that are in an entry already go on. */
        COMMANDS,
        /** Committed entries are not applied, and queries wait. */
        APPLYING,
        /** Entries are applied, but the state answers no query, and a leader prepares no entry from it. */
        SERVING,
        /** Queries do not rely on the leader's lease, whose renewal may write to the log. They ask a quorum. */
        LEASE_READS,

        /** Queries that need a read index wait. */
        READ_INDEX;

        @SuppressWarnings("EnumOrdinal") // the bits are neither stored nor sent
        public int bit() {
            return 1 << ordinal();
        }
    }

    /** One reason to hold work back. After releasing it, its owner must wake the lane whose work has waited. */
    public final class Hold {
        private final String name;
        private final Scope scope;
        private volatile boolean isTaken;
        private volatile long sinceNanos;

        private Hold(String name, Scope scope) {
            this.name = name;
            this.scope = scope;
        }

        /** Takes or releases this hold. Only one thread at a time may call it. */
        public void set(boolean takes) {
            if (isTaken != takes) {
                sinceNanos = host.nanoTime();
                isTaken = takes;
                update(this);
            }
        }

        public boolean isTaken() {
            return isTaken;
        }
    }

    public Holds(Host host) {
        this.host = host;
    }

    /** Returns a hold that is not taken. Operators see its name, which completes the words "commands wait for". */
    public Hold create(String name, Scope scope) {
        return new Hold(name, scope);
    }

    public boolean isHeld(Scope scope) {
        return isAnyHeld(scope.bit());
    }

    public boolean isAnyHeld(int scopeBits) {
        return (heldScopes & scopeBits) != 0;
    }

    private synchronized void update(Hold changed) {
        List<Hold> now = new ArrayList<>(taken);
        now.remove(changed);
        if (changed.isTaken) {
            now.add(changed);
        }
        int scopes = 0;
        for (Hold hold : now) {
            scopes |= hold.scope.bit();
        }
        taken = now;
        heldScopes = scopes;
    }

    /**
     * Returns the names of the holds that have stopped commands for at least this long, the oldest first. Holds on reads and
     * on expiry stop no commands.
     */
    public List<String> names(long nanosMin, Scope... ignored) {
        long now = host.nanoTime();
        return taken.stream()
                .filter(hold -> hold.scope != Scope.LEASE_READS && hold.scope != Scope.READ_INDEX)
                .filter(hold -> hold.scope != Scope.EXPIRY)
                .filter(hold -> now - hold.sinceNanos >= nanosMin)
                .filter(hold -> !List.of(ignored).contains(hold.scope))
                .map(hold -> hold.name)
                .distinct()
                .toList();
    }
}
