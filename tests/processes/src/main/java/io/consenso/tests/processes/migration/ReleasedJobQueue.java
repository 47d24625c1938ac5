// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.migration;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException.Rejected;
import io.consenso.Schema;
import io.consenso.TypedRequest;
import io.consenso.jackson3.Jackson3Codec;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import java.util.List;
import java.util.Objects;

/** Version 1 of the {@link JobQueue}. It represents released code, so it never changes. */
public final class ReleasedJobQueue
        extends RocksStateMachine<ReleasedJobQueue.Change, ReleasedJobQueue.Find, ReleasedJobQueue.Answer, Bytes> {
    // tag::types[]
    sealed interface Change {}

    record Add(String queue, String text) implements Change, TypedRequest<Change, JobId> {}

    record Finish(long id) implements Change, TypedRequest<Change, Done> {}

    record Job(String queue, String text, long addedMillis) {}

    static final Table<Long, Job> JOBS = Table.of("jobs", Codec.LONG, Jackson3Codec.of(Job.class));
    // end::types[]

    /** Adds several jobs with consecutive ids. The reply is the last one. */
    record Import(List<Add> jobs) implements Change, TypedRequest<Change, JobId> {}

    record Find(long id) implements TypedRequest<Find, Found> {}

    sealed interface Answer {}

    record JobId(long value) implements Answer {}

    record Done() implements Answer {}

    record Found(String queue, String text) implements Answer {}

    static final Table<String, Long> COUNTERS = Table.of("counters", Codec.UTF8, Codec.LONG);
    static final Schema<Change, Find, Answer, Bytes> SCHEMA = Schema.of(
                    Jackson3Codec.of(Change.class), Jackson3Codec.of(Answer.class))
            .withQueries(Jackson3Codec.of(Find.class));

    public ReleasedJobQueue() {
        super(SCHEMA, JOBS, COUNTERS);
    }

    @Override
    protected Answer apply(Change change, Tables tables, CommandContext<Change, Bytes> context) {
        if (change instanceof Finish finish) {
            tables.delete(JOBS, finish.id());
            return new Done();
        }
        long id = tables.get(COUNTERS, "id").orElse(0L);
        for (Add add : change instanceof Import all ? all.jobs() : List.of((Add) change)) {
            tables.put(JOBS, ++id, new Job(Objects.requireNonNull(add.queue()), add.text(), context.timeMillis()));
        }
        tables.put(COUNTERS, "id", id);
        return new JobId(id);
    }

    @Override
    protected Answer answer(Find find, TableView view) {
        return view.get(JOBS, find.id())
                .map(job -> new Found(job.queue(), job.text()))
                .orElseThrow(() -> new Rejected("NO_JOB", "there is no job " + find.id()));
    }
}
