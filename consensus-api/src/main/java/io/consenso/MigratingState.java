// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.Objects;
import java.util.Set;

/**
 * Converts a state to a new version in parts, between commands. Implement it beside any style of replication. A {@code
 * RocksStateMachine} offers one, and only declares its steps.
 *
 * <p>When all members support a version that has a migration, the leader plans a part, the log carries it, and every
 * replica applies it. After the last part, the version takes effect and {@link ReplicatedState#versionRaised} is called.
 * Until then, the commands and queries of the earlier version go on. So build the new rows beside the old ones, let
 * commands note the rows that must be converted again, and switch in {@code versionRaised}.
 *
 * <p>A part is applied to exactly the state on which it was planned. The methods are called one at a time, like the other
 * methods of the state.
 */
public interface MigratingState {
    /**
     * Returns the versions that take effect only after a migration. Called once, at the start. Later builds must keep a
     * version here while a log, snapshot or backup from before the end of its migration may be read.
     */
    Set<Integer> migrationVersions();

    /**
     * Called on every replica when the migration to a version begins, and before {@link ReplicatedState#restore} of a
     * snapshot from that migration. From here on, snapshots must contain what the parts have built; all members can read
     * them. An exception halts the replica.
     */
    default void migrationBegan(int version) {}

    /**
     * Computes the next part. Runs only on the leader, must not change the state, and need not be deterministic. Commands
     * wait until it returns. Whatever it throws stops the migration, and the group goes on with the earlier version. The
     * leader tries again later, so a corrected build continues.
     *
     * @param rowsMax how many rows the part may cover. The replica chooses it so that a part takes a few milliseconds and
     *     fits into a log entry
     */
    Part planPart(int version, int rowsMax);

    /**
     * Applies the changes of a part. Runs on every replica, and must be deterministic. It should only store what the leader
     * has computed, so that a correction of {@link #planPart} does not change it. It may use {@link Effects}. An exception
     * halts the replica.
     */
    void applyPart(int version, Bytes changes);

    /**
     * Checks that this build can use what the parts have built so far, which another build may have planned. Runs on the
     * leader before each part, and on every replica before the last one. It must not change the replicated state. By
     * default, it accepts everything.
     *
     * <p>Throw an exception to object. The migration then does not end, and the replica keeps running. A leader that
     * objects still calls {@link #planPart}, which can return a part that starts over.
     *
     * @return false to be called again. Commands wait for each call, so check a large state a few milliseconds at a time
     */
    default boolean checkProgress(int version) {
        return true;
    }

    /**
     * Checks that this build can apply the last part and then raise the version. It runs
     * on every replica before that part is logged, after {@link #checkProgress} has returned true. It must not change the
     * replicated state. An exception stops the migration, and the leader asks again later.
     */
    default void checkLastPart(int version, Bytes changes) {}

    /**
     * A bounded piece of a migration.
     *
     * @param changes what {@link #applyPart} receives
     * @param rows how many rows the part covers
     * @param rowsLeft about how many rows remain after it, including those that commands have changed since their
     *     conversion. If commands raise this number, the leader gives parts more time, so that the migration ends. It
     *     is 0 for the last part, and only for that
     */
    record Part(Bytes changes, int rows, long rowsLeft) {
        /** Throws {@link IllegalArgumentException} if a number is negative. */
        public Part {
            Objects.requireNonNull(changes, "the changes are null");
            if (rows < 0 || rowsLeft < 0) {
                throw new IllegalArgumentException("a part covers " + rows + " rows and leaves " + rowsLeft);
            }
        }
    }
}
