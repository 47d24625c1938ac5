// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import org.jspecify.annotations.Nullable;

/**
 * What a command can cause besides its reply. The effects of a command that throws are discarded. Timers and recent events
 * are part of the snapshots.
 *
 * <p>Call the methods only while the replica applies the log: in {@code apply}, {@code applyUpdate},
 * {@code applyPart}, {@code sessionExpired}, {@code historyBegan} and {@code versionRaised}.
 * Elsewhere they throw {@link IllegalStateException}, and
 * {@link #digest} does nothing. Past a limit, they throw {@link ConsensusException.Rejected}. The limits are constants,
 * because they must be equal on all replicas.
 */
public interface Effects {
    /** The maximum length of an event, and of the name and the command of a timer together. */
    int BYTES_MAX = 1 << 20;

    /** The maximum size of all events of one command. Each counts with 32 bytes more. */
    int COMMAND_EVENT_BYTES_MAX = 16 << 20;

    /**
     * The maximum size of all timers of a group in the heap. Each counts with its name, its command and 160 bytes more.
     * Timers on disk have no such limit, but one command can set and cancel only twice this size.
     */
    int TIMER_BYTES_MAX = 32 << 20;

    /** Appends an event to the change feed of the group. */
    void emit(Bytes event);

    /**
     * Sets a timer, and replaces one with the same name. Every replica applies the command once, in the first later log
     * entry whose {@linkplain Command#timeMillis() time} is at least {@code atMillis}. An idle leader appends such an
     * entry. Timers fire in the order of their times, and of the calls if those are equal. For that order, they wait for
     * the next entry if this one has set an earlier timer, or has fired 1,000. The command has the session 0, and its reply
     * is dropped. Only a {@link StateMachine} can set timers.
     */
    void schedule(String name, long atMillis, Bytes command);

    /**
     * Sets a lease timer, and replaces a timer of either kind with the same name. It fires like one of {@link #schedule},
     * but <b>never earlier</b> than {@code leaseMillis} after the current command was submitted. To renew a lease, set it
     * again.
     *
     * <p>It counts on the monotonic clock of the leader, so no wall clock affects it. Under each new leader, it starts
     * again with its whole time. So it is late after a fail-over, a restart or a restore. It no longer starts again once
     * leaders have counted three times its length. In one entry, lease timers fire after the others.
     */
    void scheduleLease(String name, long leaseMillis, Bytes command);

    /** Removes a timer of either kind. Returns false if there is none with this name, for example because it has fired. */
    boolean cancel(String name);

    /**
     * Adds a value to the digest that the replicas compare. Pass what a command writes, and a replica that writes
     * something else is found before a reply shows it. The order of the calls does not count.
     */
    void digest(Bytes change);

    /**
     * Adds a write to the digest that the replicas compare, like {@link #digest}. Only the last write of a command to each
     * row counts, and a report of a difference shows the row.
     *
     * @param value null if the row is deleted
     */
    default void digestRow(String table, Bytes key, @Nullable Bytes value) {
        digest(Bytes.ofUtf8((value == null ? "-" : "+") + table));
        digest(key);
        if (value != null) {
            digest(value);
        }
    }
}
