// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.migration;

import io.consenso.MigrationStatus;
import io.consenso.Role;
import io.consenso.Status;
import io.consenso.runtime.Replica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;

/**
 * What a node reports in a file. Unlike a request, a file answers at once, also for a node that was killed.
 *
 * @param version the version of the application that is in effect
 * @param rowsDone the rows that the running migration has covered, or -1 if none runs
 */
record Progress(boolean isReady, boolean leads, int version, long rowsDone) {
    static final Progress NONE = new Progress(false, false, 0, -1);

    static Progress of(Replica replica) {
        Optional<MigrationStatus> migration = replica.migration();
        Status status = replica.status();
        return new Progress(
                replica.health().isReady(),
                status.role() == Role.LEADER,
                status.version().application(),
                migration.map(MigrationStatus::rowsDone).orElse(-1L));
    }

    static Progress read(Path file) throws IOException {
        String[] fields = Files.readString(file).split(" ", -1);
        return new Progress(
                Boolean.parseBoolean(fields[0]),
                Boolean.parseBoolean(fields[1]),
                Integer.parseInt(fields[2]),
                Long.parseLong(fields[3]));
    }

    void write(Path file) throws IOException {
        Path next = Files.writeString(Path.of(file + ".new"), isReady + " " + leads + " " + version + " " + rowsDone);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    boolean isMigrating() {
        return version == 1 && rowsDone >= 0;
    }
}
