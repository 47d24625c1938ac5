// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.consenso.testkit.history.Operation.Kind;
import io.consenso.tests.processes.load.Timings.Timing;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The tests of the adapters show further ways in which the audit fails. */
class AuditTest {
    private final Audit audit = new Audit();

    @Test
    void aRecoveryMayNeitherSkipNorReorderWrites() {
        audit.answered(audit.begin(0, "a", Kind.COMMAND), 1);
        audit.answered(audit.begin(0, "b", Kind.COMMAND), 1);
        audit.answered(audit.begin(0, "b", Kind.COMMAND), 2);
        Map.of("a later write is not", List.of(1L), "applied as 1", List.of(2L, 1L), "never written", List.of(0L))
                .forEach((words, tokens) -> assertThatIllegalStateException()
                        .isThrownBy(() -> audit.requireLists(Map.of("a", List.of(), "b", tokens), Set.of()))
                        .withMessageContaining(words));
    }

    @Test
    void aWriteThatHasBegunEarlierIsNotNew() {
        long earlier = audit.begin(0, "a", Kind.COMMAND);
        int first = audit.nextId();
        audit.answered(earlier, 1);
        audit.answered(audit.begin(0, "a", Kind.QUERY), 1);
        long later = audit.begin(0, "a", Kind.COMMAND);
        assertThat(audit.timings(first).writes().firstNanos()).isEmpty();
        long before = System.nanoTime();
        audit.answered(later, 2);
        assertThat(audit.timings(first).writes().firstNanos().orElseThrow()).isBetween(before, System.nanoTime());
    }

    @Test
    void aPauseCountsFromTheBeginningToTheEndOfItsEvent() {
        Timings writes = new Timings(List.of(write(0, 100), write(0, 200), write(1, 130)));
        assertThat(writes.longestPauseNanos(90, 210)).isEqualTo(70);
        assertThat(writes.where(each -> each.client() == 0).longestPauseNanos(90, 210))
                .isEqualTo(100);
        assertThat(writes.longestPauseNanos(10, 210)).isEqualTo(90);
        assertThat(writes.longestPauseNanos(150, 500)).isEqualTo(300);
        assertThat(writes.between(101, Long.MAX_VALUE).firstNanos()).hasValue(130);
    }

    private static Timing write(int client, long atNanos) {
        return new Timing(client, "a", Kind.COMMAND, 0, atNanos);
    }
}
