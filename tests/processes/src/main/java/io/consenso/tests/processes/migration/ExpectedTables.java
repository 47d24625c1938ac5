// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.migration;

import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.tests.processes.migration.JobQueue.Job;
import io.consenso.tests.processes.migration.JobQueue.Submit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Knows which jobs the group has acknowledged and not finished, and compares the tables with them. Thread-safe. */
final class ExpectedTables {
    private static final String JOB = "job";
    private static final String INDEX = "index";

    private final Map<Integer, Submit> submitted = new HashMap<>();
    private final BitSet open = new BitSet();

    /** Expects the {@linkplain #imported imported} jobs with the ids from 1 to this number. */
    ExpectedTables(int imported) {
        open.set(1, imported + 1);
    }

    static Submit imported(int id) {
        return new Submit("queue" + id % 100, "the imported job with the number " + id, 0);
    }

    synchronized void acknowledged(long id, Submit job) {
        require(!open.get((int) id) && submitted.put((int) id, job) == null, "two jobs got the id " + id);
        open.set((int) id);
    }

    /** Returns an open job, which the caller must finish. One in four is among the newest. */
    synchronized int drawToFinish(RandomGenerator random) {
        int end = open.length();
        int id = open.nextSetBit(random.nextInt(random.nextInt(4) == 0 ? Math.max(0, end - 100) : 0, end));
        open.clear(id);
        return id;
    }

    static String jobLine(long id, Job job) {
        return JOB + " " + id + " " + job.queue() + " " + job.priority() + " " + job.payload();
    }

    static String indexLine(long id, String key) {
        return INDEX + " " + id + " " + key;
    }

    /** Requires that the file has one job and one row of the index for each open job, and nothing else. */
    synchronized void requireExactly(Path rows) throws IOException {
        BitSet jobsLeft = (BitSet) open.clone();
        BitSet indexLeft = (BitSet) open.clone();
        try (Stream<String> lines = Files.lines(rows)) {
            lines.forEach(line -> tickOff(line, line.startsWith(JOB) ? jobsLeft : indexLeft));
        }
        require(jobsLeft.isEmpty(), jobsLeft.cardinality() + " jobs are lost, first " + jobsLeft.nextSetBit(0));
        require(
                indexLeft.isEmpty(),
                "the index lacks " + indexLeft.cardinality() + " jobs, first " + indexLeft.nextSetBit(0));
    }

    private void tickOff(String line, BitSet left) {
        int id = Integer.parseInt(line.split(" ", 3)[1]);
        require(left.get(id), "a stale row: " + line);
        left.clear(id);
        Submit sent = submitted.getOrDefault(id, imported(id));
        Job job = new Job(sent.queue(), sent.payload(), sent.priority(), Instant.EPOCH);
        String expected = line.startsWith(JOB) ? jobLine(id, job) : indexLine(id, JobQueue.indexKey(id, job));
        require(line.equals(expected), "the row '" + line + "' should be '" + expected + "'");
    }
}
