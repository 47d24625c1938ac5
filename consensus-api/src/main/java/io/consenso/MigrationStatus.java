// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.Optional;

/**
 * The progress of a {@linkplain MigratingState migration}, as far as a replica has applied the log.
 *
 * @param version the version of the application that takes effect at the end
 * @param rowsDone how many rows the parts have covered. A row counts again if a command has changed it since
 * @param rowsLeft an estimate of the remaining rows; 0 before the first part
 * @param problem why the migration does not advance
 */
public record MigrationStatus(int version, long rowsDone, long rowsLeft, Optional<String> problem) {
    /** Returns a line for operators. */
    @Override
    public String toString() {
        return "migration to version " + version + ": " + rowsDone + " rows done"
                + (rowsLeft > 0 ? ", about " + rowsLeft + " left" : "")
                + problem.map(text -> "; stopped: " + text).orElse("");
    }
}
