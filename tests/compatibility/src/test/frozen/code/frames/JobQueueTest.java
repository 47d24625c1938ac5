// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package documented.tests.processes.migration;

import static org.assertj.core.api.Assertions.*;

import documented.tests.processes.migration.JobQueue.*;
import documented.tests.processes.migration.ReleasedJobQueue.Add;
import io.consenso.raft.Raft;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.testkit.trial.*;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

class JobQueueTest {
    static final ApplicationBuild<ReleasedJobQueue> RELEASED = ApplicationBuild.of(1, ReleasedJobQueue::new);
    static final ApplicationBuild<JobQueue> HELD_BACK = ApplicationBuild.of(1, JobQueue::new);
    static final ApplicationBuild<JobQueue> NEW = ApplicationBuild.of(2, JobQueue::new);

    static final ReleaseSamples SAMPLES = ReleaseSamples.in(Path.of(System.getProperty("root"), "tests/processes/src/test/samples/jobs"), Raft.engine())
            .withRows(
                    TableView.class,
                    view -> Stream.of(JobQueue.JOBS, JobQueue.BY_QUEUE, JobQueue.COUNTERS)
                            .flatMap(table -> view.scan(table.all())));

    @Test
    void readsAllReleases() {
        SAMPLES.verify(NEW);
    }

    @Test
    @EnabledIfSystemProperty(named = "release", matches = ".+")
    void recordsARelease() {
        SAMPLES.record(System.getProperty("release"), JobQueue.SCHEMA, NEW, jobs -> {
            long id = jobs.submit(new Submit("mail", "hello", 0)).value();
            jobs.submit(new JobQueue.Import(List.of(new Submit("print", "a", 1), new Submit("print", "b", 2))));
            jobs.submit(new Take("print"));
            jobs.submit(new Finish(id + 1));
            jobs.ask(new Find(id));
        });
    }

    @Test
    void bytes() {
        assertThat(JobQueue.SCHEMA.commands().encode(new Submit("mail", "hello", 0)))
                .isEqualTo(ReleasedJobQueue.SCHEMA.commands().encode(new Add("mail", "hello")));
    }

    @Test
    void aNewField() {
        try (var jobs = StateMachineDriver.start(Raft.engine(), JobQueue.SCHEMA, HELD_BACK)) {
            assertThatThrownBy(() -> jobs.submit(new Submit("mail", "urgent", 9)))
                    .hasMessageContaining("TOO_EARLY");
            jobs.upgrade(JobQueue.SCHEMA, NEW);
            long id = jobs.submit(new Submit("mail", "urgent", 9)).value();
            assertThat(jobs.ask(new Find(id)).priority()).isEqualTo(9);
        }
    }

    @Test
    void aTrialOfTheUpgrade() {
        var engine = Raft.engine();
        Workload oldRequests = Workload.commands(
                ReleasedJobQueue.SCHEMA,
                random -> random.nextBoolean()
                        ? new Add("mail", "hello")
                        : new ReleasedJobQueue.Finish(random.nextInt(99)));
        Workload newRequests = Workload.commands(
                JobQueue.SCHEMA, random -> random.nextBoolean() ? new Submit("mail", "urgent", 9) : new Take("mail"));

        Trial.ofUpgrade(engine, RELEASED, NEW.withNewRequests(newRequests))
                .workload(oldRequests)
                .run(10);
    }
}
