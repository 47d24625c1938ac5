// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.ConsensusException.Rejected;
import io.consenso.examples.Protocol;
import io.consenso.raft.Raft;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.testkit.trial.ApplicationBuild;
import io.consenso.testkit.trial.ReleaseSamples;
import io.consenso.testkit.trial.StateMachineDriver;
import io.consenso.testkit.trial.Trial;
import io.consenso.testkit.trial.Workload;
import io.consenso.tests.processes.migration.JobQueue.Done;
import io.consenso.tests.processes.migration.JobQueue.Find;
import io.consenso.tests.processes.migration.JobQueue.Finish;
import io.consenso.tests.processes.migration.JobQueue.Found;
import io.consenso.tests.processes.migration.JobQueue.Submit;
import io.consenso.tests.processes.migration.JobQueue.Take;
import io.consenso.tests.processes.migration.ReleasedJobQueue.Add;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The tests of the guide "Change your application". */
class JobQueueTest {
    // tag::builds[]
    static final ApplicationBuild<ReleasedJobQueue> RELEASED = ApplicationBuild.of(1, ReleasedJobQueue::new);
    static final ApplicationBuild<JobQueue> HELD_BACK = ApplicationBuild.of(1, JobQueue::new);
    static final ApplicationBuild<JobQueue> NEW = ApplicationBuild.of(2, JobQueue::new);
    // end::builds[]

    @Test
    void aNewFieldAndNewNamesChangeNoBytes() {
        // tag::bytes[]
        assertThat(JobQueue.SCHEMA.commands().encode(new Submit("mail", "hello", 0)))
                .isEqualTo(ReleasedJobQueue.SCHEMA.commands().encode(new Add("mail", "hello")));
        // end::bytes[]
    }

    @Test
    void theNewFieldNeedsTheVersion() {
        // tag::field[]
        try (var jobs = StateMachineDriver.start(Raft.engine(), JobQueue.SCHEMA, HELD_BACK)) {
            assertThatThrownBy(() -> jobs.submit(new Submit("mail", "urgent", 9)))
                    .hasMessageContaining("TOO_EARLY");
            jobs.upgrade(JobQueue.SCHEMA, NEW);
            long id = jobs.submit(new Submit("mail", "urgent", 9)).value();
            assertThat(jobs.ask(new Find(id)).priority()).isEqualTo(9);
        }
        // end::field[]
    }

    @Test
    void theNewCommandNeedsTheVersion() {
        try (var jobs = StateMachineDriver.start(Raft.engine(), JobQueue.SCHEMA, HELD_BACK)) {
            jobs.submit(new Submit("mail", "hello", 0));
            assertThatThrownBy(() -> jobs.submit(new Take("mail"))).hasMessageContaining("TOO_EARLY");
            jobs.upgrade(JobQueue.SCHEMA, NEW);
            assertThat(jobs.submit(new Take("mail")).payload()).isEqualTo("hello");
        }
    }

    @Test
    void finishRejectsAnUnknownJobFromVersion2On() {
        try (var jobs = StateMachineDriver.start(Raft.engine(), JobQueue.SCHEMA, HELD_BACK)) {
            assertThat(jobs.submit(new Finish(7))).isEqualTo(new Done());
            jobs.upgrade(JobQueue.SCHEMA, NEW);
            assertThatThrownBy(() -> jobs.submit(new Finish(7))).hasMessageContaining("NO_JOB");
        }
    }

    @Test
    void oldJobsAreConvertedAndIndexed() {
        try (var old = StateMachineDriver.start(Raft.engine(), ReleasedJobQueue.SCHEMA, RELEASED)) {
            old.submit(new Add("mail", "hello"));
            var jobs = old.upgrade(JobQueue.SCHEMA, NEW); // applies the log again, then migrates
            jobs.submit(new Submit("mail", "urgent", 9));
            assertThat(jobs.submit(new Take("mail"))).isEqualTo(new Found("mail", "urgent", 9));
            assertThat(jobs.submit(new Take("mail"))).isEqualTo(new Found("mail", "hello", 0));
            assertThatThrownBy(() -> jobs.submit(new Take("mail"))).isInstanceOf(Rejected.class);
        }
    }

    // tag::samples[]
    static final ReleaseSamples SAMPLES = ReleaseSamples.in(Path.of("src/test/samples/jobs"), Raft.engine())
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
    // end::samples[]

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void theUpgradeSurvivesEveryFault(Protocol protocol) {
        var engine = protocol.engine(Protocol.ELECTION_TIMEOUT);
        // tag::trial[]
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
        // end::trial[]
    }

    @Test
    @Tag("long")
    void theReleasedBuildCanReturnAfterACommandWithoutItsVersion() {
        try (var jobs = StateMachineDriver.start(Raft.engine(), JobQueue.SCHEMA, HELD_BACK)) {
            assertThatThrownBy(() -> jobs.submit(new Take("mail"))).isInstanceOf(Rejected.class);
            long id = jobs.submit(new Submit("mail", "hello", 0)).value();
            var old = jobs.upgrade(ReleasedJobQueue.SCHEMA, RELEASED);
            assertThat(old.ask(new ReleasedJobQueue.Find(id)).text()).isEqualTo("hello");
        }
    }

    @Test
    @Tag("long")
    void aCallerThatForgetsTheVersionDoesNoHarm() {
        Workload early = Workload.commands(
                JobQueue.SCHEMA,
                random -> random.nextBoolean() ? new Submit("mail", "hello", random.nextInt(2)) : new Take("mail"));
        Trial.ofUpgrade(Raft.engine(), RELEASED, NEW.withWorkload(early))
                .workload(Workload.commands(ReleasedJobQueue.SCHEMA, _ -> new Add("mail", "hello")))
                .run(4);
    }
}
