// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Advanced: keeps a replicated state in files, for another database than that of {@code RocksStateMachine}. Implement it
 * beside any style of replication, or use {@link DiskStateMachine}.
 *
 * <p>The replica owns the live directory. At each start, and when it installs the snapshot of a peer, it builds the
 * directory anew from the newest snapshot, and then applies the log after it. So the state needs no write-ahead log, no
 * sync and no applied index. It must not keep data anywhere else.
 *
 * <p><b>Disk errors.</b> Keep the first error of the disk, and return it from {@link #diskError}; this replica then halts. A
 * command may also throw an {@link java.io.IOError}. An exception then does not halt, whatever its class or cause, because
 * parsers throw an {@link IOException} for bad input, too. It counts as the reply.
 *
 * <p>If you do not override {@link #diskError}, this replica also halts if a command throws an {@code IOException}, or an
 * exception that has one among its causes. The exceptions of common parsers do not count, such as those of Jackson, Gson,
 * Protocol Buffers and {@link java.io.DataInput}. Nor does another library's subclass that you have wrapped in an {@link
 * IllegalArgumentException}. For other bad input, throw {@link ConsensusException.Rejected}, or all replicas would halt.
 * A parser may also fail at one of your own files. So its caller gets the rejection only when a majority has confirmed
 * it; otherwise this replica halts, and the outcome is unknown.
 *
 * <p>The methods are called one at a time, like the other methods of the state, unless they say otherwise.
 */
public interface DiskState {
    /**
     * Opens the state in this directory, which is empty or has the files of a snapshot. Replaces all state in memory. If
     * the newest snapshot is a stream, the directory is empty, and {@link ReplicatedState#restore} is called next.
     */
    void open(Path live) throws IOException;

    /**
     * May begin in the background what {@link #capture} would wait for, such as a flush. If it returns true, the replica
     * applies commands for another quarter of a second before it captures, unless it is closing. While a {@code
     * RocksStateMachine} is still flushing, the replica repeats this call and the wait a few times.
     */
    default boolean prepareCapture() throws IOException {
        return false;
    }

    /**
     * Creates the directory {@code target} with the current state. Link files that {@linkplain #isImmutable never change},
     * and copy the others. Names must be printable ASCII without a backslash. The replica syncs the files. Commands wait until this method returns.
     */
    void capture(Path target) throws IOException;

    /**
     * Returns whether a captured file never changes, although it may be deleted. The replica links such files into the
     * live directory, and copies the others. May be called on any thread.
     *
     * @param name the path within the directory, with {@code /} as the separator
     */
    default boolean isImmutable(String name) {
        return false;
    }

    /**
     * Returns whether a captured file matches the checksums in its own format. The replica asks once for each new file of a
     * snapshot, so that it passes no damage on to peers and backups. If a file is damaged, the replica discards the
     * snapshot and replaces the state. Runs on another thread, beside commands, and perhaps after {@link #close}.
     *
     * @param name as for {@link #isImmutable}
     * @throws IOException if the file cannot be read; only the snapshot then fails
     */
    default boolean isIntact(String name, Path file) throws IOException {
        return true;
    }

    /**
     * Returns the first error that the state has had from its disk since {@link #open}. The replica asks after each command
     * and query, and halts in place of the reply. Must be fast. May be called on any thread, also while the state is closed.
     */
    default Optional<IOException> diskError() {
        return Optional.empty();
    }

    /** Called after the commands of each log entry, before any query or capture. Writes what they have buffered. */
    default void entryApplied() throws IOException {}

    /**
     * Returns the {@linkplain Version#application() version of the group} from which snapshots are directories. Below it,
     * they are the streams of {@link ReplicatedState#snapshot}, so that a running group can switch node by node.
     *
     * <p>Below that version, a replica restores its stream into an empty directory at each start. From it on, the
     * replica does not call {@code snapshot} any more. Keep {@code restore} until each member has a snapshot that is a
     * directory, and as long as you keep older backups. A state machine that is no {@code DiskState} refuses such a
     * snapshot.
     */
    default int directoriesFrom() {
        return 1;
    }

    /**
     * Closes the files. Called once after each successful {@link #open}, when no {@link StateView} is open any more and
     * each {@link ReplicatedState.Snapshot} is released. The replica then deletes the directory.
     */
    void close() throws IOException;
}
