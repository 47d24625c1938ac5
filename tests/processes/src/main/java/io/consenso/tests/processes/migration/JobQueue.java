// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.migration;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException.Rejected;
import io.consenso.Schema;
import io.consenso.TypedRequest;
import io.consenso.jackson3.Jackson3Codec;
import io.consenso.storage.rocksdb.state.MigrationStep;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Version 2 of the job queue. It adds priorities and an index by queue to the {@link ReleasedJobQueue}. */
public final class JobQueue extends RocksStateMachine<JobQueue.Change, JobQueue.Find, JobQueue.Answer, Bytes> {
    public static final int PRIORITY_MAX = 9;

    /** The commands. */
    public sealed interface Change {}

    /** Adds a job. Its priority is from 0 to {@link #PRIORITY_MAX}. */
    // tag::submit[]
    @JsonTypeName("Add")
    public record Submit(String queue, @JsonProperty("text") String payload, int priority)
            implements Change, TypedRequest<Change, JobId> {}
    // end::submit[]

    /** Adds several jobs with consecutive ids. The reply is the last one. */
    public record Import(List<Submit> jobs) implements Change, TypedRequest<Change, JobId> {}

    /** Removes a job. */
    public record Finish(long id) implements Change, TypedRequest<Change, Done> {}

    /** Removes and returns the oldest job with the highest priority. */
    // tag::take[]
    public record Take(String queue) implements Change, TypedRequest<Change, Found> {}
    // end::take[]

    /** Returns a job. */
    public record Find(long id) implements TypedRequest<Find, Found> {}

    /** The replies. */
    public sealed interface Answer {}

    /** The id of a new job. */
    public record JobId(long value) implements Answer {}

    /** Confirms a command. */
    public record Done() implements Answer {}

    /** A job, as callers see it. */
    public record Found(String queue, @JsonProperty("text") String payload, int priority) implements Answer {}

    public static final Schema<Change, Find, Answer, Bytes> SCHEMA = Schema.of(
                    Jackson3Codec.of(Change.class), Jackson3Codec.of(Answer.class))
            .withQueries(Jackson3Codec.of(Find.class));

    static final Table<String, Long> COUNTERS = Table.of("counters", Codec.UTF8, Codec.LONG);

    // tag::tables[]
    record OldJob(String queue, String text, long addedMillis) {}

    public record Job(String queue, String payload, int priority, Instant submitted) {}

    public static final Table<Long, Job> JOBS = Table.of("jobs", Codec.LONG, Jackson3Codec.of(OldJob.class))
            .convertedIn(
                    2,
                    Jackson3Codec.of(Job.class),
                    (_, old) -> new Job(old.queue(), old.text(), 0, Instant.ofEpochMilli(old.addedMillis())),
                    (_, job) -> new OldJob(
                            job.queue(), job.payload(), job.submitted().toEpochMilli()));
    // end::tables[]

    // tag::fill[]
    public static final Table<String, Long> BY_QUEUE = Table.of("by-queue", Codec.UTF8, Codec.LONG);

    public JobQueue() {
        super(SCHEMA, JOBS, BY_QUEUE, COUNTERS);
    }

    @Override
    protected List<MigrationStep> migrationSteps() {
        return List.of(MigrationStep.fill(2, JOBS, BY_QUEUE, (id, job) -> Map.of(indexKey(id, job), id)));
    }

    private static void store(long id, Job job, Tables tables) {
        tables.put(JOBS, id, job);
        if (tables.version() >= 2) {
            tables.put(BY_QUEUE, indexKey(id, job), id);
        }
    }
    // end::fill[]

    @Override
    protected Answer apply(Change change, Tables tables, CommandContext<Change, Bytes> context) {
        if (change instanceof Finish finish) {
            return finish(finish.id(), tables);
        } else if (change instanceof Take take) {
            return take(take.queue(), tables);
        }
        List<Submit> jobs = change instanceof Import all ? all.jobs() : List.of((Submit) change);
        return submit(jobs, Instant.ofEpochMilli(context.timeMillis()), tables);
    }

    private static JobId submit(List<Submit> jobs, Instant now, Tables tables) {
        long id = tables.get(COUNTERS, "id").orElse(0L);
        for (Submit job : jobs) {
            if (job.priority() < 0 || job.priority() > PRIORITY_MAX) {
                throw new Rejected("BAD_PRIORITY", "a priority is from 0 to " + PRIORITY_MAX);
            } else if (job.priority() != 0) {
                requireVersion2(tables);
            }
            store(++id, new Job(Objects.requireNonNull(job.queue()), job.payload(), job.priority(), now), tables);
        }
        tables.put(COUNTERS, "id", id);
        return new JobId(id);
    }

    private static Found take(String queue, Tables tables) {
        requireVersion2(tables);
        long id = tables.scan(BY_QUEUE.prefix(indexPrefix(queue)))
                .findFirst()
                .orElseThrow(() -> new Rejected("NO_JOB", "the queue is empty"))
                .getValue();
        return found(remove(id, tables));
    }

    /** Version 1 rejects what it cannot decode, so this build must reject it, too. */
    private static void requireVersion2(Tables tables) {
        if (tables.version() < 2) {
            throw new Rejected("TOO_EARLY", "the command needs version 2");
        }
    }

    // tag::finish[]
    private static Done finish(long id, Tables tables) {
        if (tables.version() < 2) {
            tables.delete(JOBS, id);
        } else {
            remove(id, tables); // rejects an unknown job with the code NO_JOB
        }
        return new Done();
    }
    // end::finish[]

    private static Job remove(long id, Tables tables) {
        Job job = tables.get(JOBS, id).orElseThrow(() -> noJob(id));
        tables.delete(JOBS, id);
        tables.delete(BY_QUEUE, indexKey(id, job));
        return job;
    }

    @Override
    protected Answer answer(Find find, TableView view) {
        return found(view.get(JOBS, find.id()).orElseThrow(() -> noJob(find.id())));
    }

    private static Found found(Job job) {
        return new Found(job.queue(), job.payload(), job.priority());
    }

    private static Rejected noJob(long id) {
        return new Rejected("NO_JOB", "there is no job " + id);
    }

    /** Returns the key of a job in {@link #BY_QUEUE}. The next job of a queue has its first key. */
    public static String indexKey(long id, Job job) {
        return indexPrefix(job.queue())
                + (PRIORITY_MAX - job.priority())
                + HexFormat.of().toHexDigits(id);
    }

    /** With the length, no prefix is the beginning of another one. */
    private static String indexPrefix(String queue) {
        return queue.length() + ":" + queue;
    }
}
