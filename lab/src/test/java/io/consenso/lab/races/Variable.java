// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.races;

import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A field, the lock or the content of one object. A plain variable remembers its last uses, and finds races among them.
 * A lock, a volatile field or a concurrent object orders the actors that use it.
 */
final class Variable {
    private static final Use[] NONE = {};

    final String subject;
    final @Nullable Variable next;

    /**
     * The name in a report. For the content of a collection, it becomes that of the field that holds the collection.
     */
    String name;

    /** Whether this is the content of a collection whose field is marked as racy. */
    boolean isRacy;

    private @Nullable Use lastWrite;

    /** The last read of each actor. */
    private Use[] lastReads = NONE;

    private @Nullable VectorClock released;
    private @Nullable Actor firstUser;

    Variable(String subject, @Nullable Variable next) {
        this.subject = subject;
        this.name = subject;
        this.next = next;
    }

    /** Uses it as a guard. Returns whether another actor was the first to do so. */
    boolean order(Actor actor, Site site) {
        if (released == null) {
            released = new VectorClock();
            firstUser = actor;
        }
        if (site.reads()) {
            actor.acquire(released);
        }
        if (site.writes()) {
            actor.release(released);
        }
        return firstUser != actor;
    }

    /** Uses it as plain data, and reports each earlier use that races with this one. */
    void check(Actor actor, Site site, Consumer<Race> races) {
        // If the actor has released nothing since its own write, a use that races with this one races with that write
        // too.
        if (isRacy || (lastWrite != null && lastWrite.isInPresentOf(actor))) {
            return;
        }
        Use use = new Use(actor, actor.time(), site);
        if (lastWrite != null) {
            requireOrder(lastWrite, use, races);
        }
        if (site.writes()) {
            for (Use read : lastReads) {
                requireOrder(read, use, races);
            }
            lastWrite = use;
        } else {
            rememberRead(use);
        }
    }

    private void requireOrder(Use earlier, Use later, Consumer<Race> races) {
        if (!later.actor().isAfter(earlier.actor(), earlier.time())) {
            races.accept(new Race(name, earlier, later));
        }
    }

    private void rememberRead(Use read) {
        int slot = 0;
        while (slot < lastReads.length && lastReads[slot].actor() != read.actor()) {
            slot++;
        }
        if (slot == lastReads.length) {
            lastReads = Arrays.copyOf(lastReads, slot + 1);
        }
        lastReads[slot] = read;
    }
}
