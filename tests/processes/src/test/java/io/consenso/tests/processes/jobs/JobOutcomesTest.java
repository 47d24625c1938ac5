// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.testkit.history.Operation.Kind;
import io.consenso.tests.processes.load.Audit;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JobOutcomesTest {
    private static final SeenJob DONE = new SeenJob(1, "0", "DONE", 1, "first");
    private static final SeenJob DONE_AGAIN = new SeenJob(1, "0", "DONE", 2, "second");

    private final Audit audit = new Audit();
    private final JobOutcomes outcomes = new JobOutcomes(audit);

    @BeforeEach
    void completeAJob() {
        enqueue();
        outcomes.claimed(DONE);
        outcomes.ended(DONE);
    }

    private void enqueue() {
        audit.answeredUniquely(audit.begin(0, JobOutcomes.KEY, Kind.COMMAND), "1");
    }

    private void refuses(String message, SeenJob... stored) {
        assertThatThrownBy(() -> outcomes.requireExactly(List.of(stored))).hasMessageContaining(message);
    }

    @Test
    void acceptsARepeatedDelivery() {
        outcomes.delivered("7", DONE);
        outcomes.delivered("7", DONE);
        outcomes.requireExactly(List.of(DONE));
        assertThat(outcomes.undelivered()).isEmpty();
    }

    @Test
    void findsAWrongState() {
        outcomes.delivered("7", DONE);
        refuses("lost: write 0");
        refuses("was acknowledged as", DONE_AGAIN);
        refuses("never written", DONE, new SeenJob(2, "1", "READY", 0, ""));
        refuses("applied twice", DONE, new SeenJob(2, "0", "READY", 0, ""));
    }

    @Test
    void findsAMissedDelivery() {
        assertThat(outcomes.undelivered()).containsExactly(DONE);
        refuses("the outbox has delivered", DONE);
    }

    @Test
    void findsWhatHappenedTwice() {
        assertThatThrownBy(this::enqueue).hasMessageContaining("two requests got the reply 1");
        outcomes.claimed(DONE);
        outcomes.ended(DONE_AGAIN);
        outcomes.delivered("7", DONE);
        outcomes.delivered("8", DONE);
        for (String message : List.of("two workers", "completed twice", "two events")) {
            refuses(message, DONE);
        }
    }
}
