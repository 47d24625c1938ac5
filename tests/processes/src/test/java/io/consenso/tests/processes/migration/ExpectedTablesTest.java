// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.migration;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.tests.processes.migration.JobQueue.Job;
import io.consenso.tests.processes.migration.JobQueue.Submit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that {@link ExpectedTables} notices wrong tables. */
class ExpectedTablesTest {
    private static final Job JOB = new Job("mail", "hello", 3, Instant.EPOCH);
    private static final String ROW = ExpectedTables.jobLine(1, JOB);
    private static final String INDEXED = ExpectedTables.indexLine(1, JobQueue.indexKey(1, JOB));

    @Test
    void acceptsOnlyTheAcknowledgedJobsWithTheirIndex(@TempDir Path directory) throws IOException {
        check(directory, ROW, INDEXED);
        assertThatThrownBy(() -> check(directory, INDEXED)).hasMessageContaining("1 jobs are lost");
        assertThatThrownBy(() -> check(directory, ROW)).hasMessageContaining("the index lacks 1");
        assertThatThrownBy(() -> check(directory, ROW, INDEXED, ExpectedTables.indexLine(2, JobQueue.indexKey(2, JOB))))
                .hasMessageContaining("stale");
        assertThatThrownBy(() -> check(directory, ROW, ExpectedTables.indexLine(1, "other")))
                .hasMessageContaining("should be");
        assertThatThrownBy(() -> check(directory, ROW + "!", INDEXED)).hasMessageContaining("should be");
    }

    private static void check(Path directory, String... rows) throws IOException {
        ExpectedTables expected = new ExpectedTables(0);
        expected.acknowledged(1, new Submit("mail", "hello", 3));
        expected.requireExactly(Files.write(directory.resolve("rows"), List.of(rows)));
    }
}
