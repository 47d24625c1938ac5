// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package documented.tests.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.Schema;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.raft.Raft;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.testkit.trial.ApplicationBuild;
import io.consenso.testkit.trial.StateMachineDriver;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Runs "Add a field to a row" of the guide "Change your application". */
class NewFieldTest {
    private static final Schema<Long, Bytes, Long, Bytes> SCHEMA = Schema.of(Codec.LONG, Codec.LONG);

    private static final class Released extends RocksStateMachine<Long, Bytes, Long, Bytes> {
        record OldJob(String queue, String text, long addedMillis) {}

        static final Table<Long, OldJob> JOBS = Table.of("jobs", Codec.LONG, Jackson2Codec.of(OldJob.class));

        Released() {
            super(SCHEMA, JOBS);
        }

        @Override
        protected Long apply(Long id, Tables tables, CommandContext<Long, Bytes> context) {
            tables.put(JOBS, id, new OldJob("mail", "hello", context.timeMillis()));
            return id;
        }
    }

    private static final class Changed extends RocksStateMachine<Long, Bytes, Long, Bytes> {
        static final Table<Long, Job> JOBS = Table.of("jobs", Codec.LONG, Jackson2Codec.of(Job.class));

        Changed() {
            super(SCHEMA, JOBS);
        }

        // tag::row[]
        record Job(
                String queue,
                String text,
                long addedMillis,
                @Nullable Instant due) {}

        static Job newJob(String queue, String text, long nowMillis, Tables tables) {
            Instant due = tables.version() < 2 ? null : Instant.ofEpochMilli(nowMillis + 60_000);
            return new Job(queue, text, nowMillis, due);
        }
        // end::row[]

        @Override
        protected Long apply(Long id, Tables tables, CommandContext<Long, Bytes> context) {
            tables.put(JOBS, id, newJob("mail", "hello", context.timeMillis(), tables));
            return id;
        }
    }

    /** The upgrade opens a snapshot with job 1. It applies the command for job 2 again, and compares the outcomes. */
    @Test
    void oldRowsHaveNullAndNewRowsAValue() {
        try (var released = StateMachineDriver.start(Raft.engine(), SCHEMA, Released::new)) {
            released.propose(1L);
            released.restart();
            released.propose(2L);

            var changed = released.upgrade(SCHEMA, ApplicationBuild.of(2, Changed::new));
            changed.propose(3L);

            List<Changed.Job> jobs = changed.read(
                    TableView.class,
                    view -> view.page(Changed.JOBS.all(), 10, null).values());
            assertThat(jobs).map(job -> job.due() != null).containsExactly(false, false, true);
        }
    }
}
