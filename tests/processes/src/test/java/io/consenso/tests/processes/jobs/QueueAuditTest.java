// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class QueueAuditTest {
    private static final SeenJob DONE = new SeenJob(1, "x", "DONE", 1, "first");
    private static final SeenJob DONE_AGAIN = new SeenJob(1, "x", "DONE", 2, "second");

    private final QueueAudit audit = new QueueAudit();

    @BeforeEach
    void completeAJob() {
        audit.enqueued(1, "x");
        audit.claimed(DONE);
        audit.ended(DONE);
    }

    private void refuses(String message, SeenJob... stored) {
        assertThatThrownBy(() -> audit.requireExactly(List.of(stored))).hasMessageContaining(message);
    }

    @Test
    void acceptsARepeatedDelivery() {
        audit.delivered("7", DONE);
        audit.delivered("7", DONE);
        audit.requireExactly(List.of(DONE));
        assertThat(audit.undelivered()).isEmpty();
    }

    @Test
    void findsAWrongState() {
        audit.delivered("7", DONE);
        refuses("jobs are lost");
        refuses("was acknowledged as", DONE_AGAIN);
        refuses("nobody has enqueued", DONE, new SeenJob(2, "x", "READY", 0, ""));
    }

    @Test
    void findsAMissedDelivery() {
        assertThat(audit.undelivered()).containsExactly(DONE);
        refuses("the outbox has delivered", DONE);
    }

    @Test
    void findsWhatHappenedTwice() {
        audit.enqueued(1, "y");
        audit.claimed(DONE);
        audit.ended(DONE_AGAIN);
        audit.delivered("7", DONE);
        audit.delivered("8", DONE);
        for (String message : List.of("got the id", "two workers", "completed twice", "two events")) {
            refuses(message, DONE);
        }
    }
}
