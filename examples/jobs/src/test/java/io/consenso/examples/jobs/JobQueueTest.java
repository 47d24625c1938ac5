// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.jobs;

import static io.consenso.examples.jobs.JobQueue.SCHEMA;
import static io.consenso.examples.jobs.JobQueue.State.*;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.examples.jobs.JobQueue.*;
import io.consenso.raft.Raft;
import io.consenso.testkit.trial.ApplicationBuild;
import io.consenso.testkit.trial.StateMachineDriver;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class JobQueueTest {
    private static final Claim CLAIM = new Claim("mail", "worker", 30_000);

    /** The group has version 1 until a test upgrades it. */
    private final StateMachineDriver<Change, Query, Answer, Job> jobs =
            StateMachineDriver.start(Raft.engine(), SCHEMA, JobQueue::new);

    @AfterEach
    void close() {
        jobs.close();
    }

    private Job enqueue(String key, String payload) {
        return jobs.submit(new Enqueue(key, "mail", payload, 2, Optional.empty()));
    }

    private void rejects(Change change, String code) {
        assertThatThrownBy(() -> jobs.submit(change)).hasMessageContaining(code);
    }

    @Test
    void aKeyMakesOneJobUntilThatIsRemoved() {
        assertThat(enqueue("k", "x")).isEqualTo(enqueue("k", "x"));
        assertThatThrownBy(() -> enqueue("k", "y")).hasMessageContaining("CONFLICT");
        jobs.submit(CLAIM);
        Finish finish = new Finish(1, 1, true, "sent", 60_000);
        assertThat(jobs.submit(finish)).isEqualTo(jobs.submit(finish));
        rejects(new Finish(1, 1, false, "failed", 0), "CONFLICT");
        assertThat(jobs.events()).map(Job::state).containsExactly(READY, RUNNING, DONE);

        jobs.advance(Duration.ofSeconds(59));
        assertThat(jobs.ask(new Find(1)).outcome()).isEqualTo("sent");
        jobs.advance(Duration.ofSeconds(1));
        assertThatThrownBy(() -> jobs.ask(new Find(1))).hasMessageContaining("NO_JOB");
        assertThat(enqueue("k", "y").id()).isEqualTo(2);
    }

    @Test
    void aSilentWorkerLosesItsJobWhichDiesAfterTheLastAttempt() {
        enqueue("k", "x");
        jobs.submit(CLAIM);
        rejects(CLAIM, "EMPTY");
        jobs.advance(Duration.ofSeconds(31));
        rejects(new Finish(1, 1, true, "late", 0), "CONFLICT");
        assertThat(jobs.submit(CLAIM).attempt()).isEqualTo(2);
        rejects(new Finish(1, 1, true, "late", 0), "CONFLICT");
        jobs.submit(new Finish(1, 2, false, "failed", 0));
        jobs.advance(Duration.ofDays(1));
        jobs.submit(new Revive(1));
        assertThat(jobs.events()).map(Job::state).containsExactly(READY, RUNNING, WAITING, READY, RUNNING, DEAD, READY);
    }

    @Test
    void version3GivesARepeatedLeaseItsFirstOutcome() {
        jobs.upgrade(SCHEMA, ApplicationBuild.of(2, JobQueue::new));
        rejects(new Lease("second", CLAIM), "TOO_EARLY");
        jobs.upgrade(SCHEMA, ApplicationBuild.of(3, JobQueue::new));
        rejects(new Lease("first", CLAIM), "EMPTY");
        enqueue("a", "x");
        enqueue("b", "x");

        rejects(new Lease("first", CLAIM), "EMPTY");
        Job leased = jobs.submit(new Lease("second", CLAIM));
        assertThat(jobs.submit(new Lease("second", CLAIM))).isEqualTo(leased);
        rejects(new Lease("second", new Claim("mail", "another", 30_000)), "IDEMPOTENCY_KEY_REUSED");
        assertThat(jobs.events()).map(Job::state).containsExactly(READY, READY, RUNNING);
    }

    @Test
    void aRepeatedEnqueueGetsTheCurrentJobEvenAfterDays() {
        jobs.upgrade(SCHEMA, ApplicationBuild.of(3, JobQueue::new));
        enqueue("k", "x");
        Job cancelled = jobs.submit(new Cancel(1));
        assertThat(enqueue("k", "x")).isEqualTo(cancelled);
        jobs.advance(Duration.ofDays(2));
        assertThat(enqueue("k", "x")).isEqualTo(cancelled);
    }

    @Test
    void version2ListsAndCancelsTheJobsOfVersion1() {
        for (String key : new String[] {"a", "b", "c", "d"}) {
            enqueue(key, "x");
        }
        jobs.submit(CLAIM);
        Page first = jobs.ask(new ByState(READY, 2, null));
        assertThat(first.jobs()).map(Job::id).containsExactly(2L, 3L);
        Enqueue owned = new Enqueue("e", "print", "x", 1, Optional.of("ann"));
        rejects(owned, "TOO_EARLY");
        rejects(new Cancel(1), "TOO_EARLY");

        jobs.upgrade(SCHEMA, ApplicationBuild.of(2, JobQueue::new));

        Page second = jobs.ask(new ByState(READY, 2, first.next().orElseThrow()));
        assertThat(second.jobs()).map(Job::id).containsExactly(4L);
        assertThat(jobs.submit(owned).order()).isEqualTo(owned);
        jobs.submit(new Cancel(1));
        jobs.advance(Duration.ofDays(1));
        assertThat(jobs.ask(new ByQueue("mail", null)).jobs())
                .map(Job::state)
                .containsExactly(DEAD, READY, READY, READY);
    }
}
