// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.snapshot.SnapshotPolicy.Decision;
import io.consenso.runtime.internal.snapshot.SnapshotPolicy.Extent;
import io.consenso.runtime.internal.snapshot.SnapshotPolicy.Fact;
import io.consenso.runtime.internal.snapshot.SnapshotPolicy.Reason;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotPolicyTest {
    private static final ReplicaOptions DEFAULTS = ReplicaOptions.defaults();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # facts                                       | reason   | decision | waits for its seal
            UNCHANGED                                     | NONE     | WAIT     | true
            OVERDUE                                       | NONE     | WAIT     | false
            LOG_LONG                                      | SCHEDULE | BEGIN    | true
            INTERVAL_OVER                                 | SCHEDULE | BEGIN    | true
            INTERVAL_OVER UNCHANGED LARGE UNREADABLE_LOG  | SCHEDULE | BEGIN    | true
            LOG_LONG IN_PROGRESS                          | SCHEDULE | WAIT     | true
            LOG_LONG PEER_CATCHES_UP                      | SCHEDULE | WAIT     | true
            LOG_LONG PEER_CATCHES_UP OVERDUE              | SCHEDULE | BEGIN    | false
            LOG_LONG UNCONFIRMED                          | SCHEDULE | SKIP     | true
            LOG_LONG SEAL_LATE                            | SCHEDULE | SKIP     | true
            LOG_LONG UNCONFIRMED SEAL_LATE OVERDUE        | SCHEDULE | BEGIN    | false
            LOG_LONG SUSPECT OVERDUE                      | SCHEDULE | SKIP     | false
            LOG_LONG STATE_UNAVAILABLE                    | SCHEDULE | SKIP     | true
            ADVISED                                       | ADVICE   | BEGIN    | true
            ADVISED PEER_CATCHES_UP                       | ADVICE   | WAIT     | true
            ADVISED LOG_LONG                              | SCHEDULE | BEGIN    | true
            FAILED                                        | RETRY    | BEGIN    | true
            FAILED ADVISED                                | RETRY    | BEGIN    | true
            FAILED LOG_LONG                               | SCHEDULE | BEGIN    | true
            FAILED RETRY_PAUSE LOG_LONG ADVISED           | NONE     | WAIT     | true
            REQUESTED                                     | REQUEST  | BEGIN    | false
            REQUESTED FAILED RETRY_PAUSE                  | REQUEST  | BEGIN    | false
            REQUESTED UNCONFIRMED SEAL_LATE               | REQUEST  | BEGIN    | false
            REQUESTED SUSPECT                             | REQUEST  | SKIP     | false
            REQUESTED STATE_UNAVAILABLE                   | REQUEST  | SKIP     | false
            REQUESTED IN_PROGRESS                         | REQUEST  | WAIT     | false
            REQUESTED PEER_CATCHES_UP                     | REQUEST  | BEGIN    | false
            REQUESTED PEER_FETCHES                        | REQUEST  | WAIT     | false
            REQUESTED PEER_FETCHES STORAGE_WAITS          | REQUEST  | BEGIN    | false
            REQUESTED PEER_FETCHES OVERDUE                | REQUEST  | BEGIN    | false
            CLOSING                                       | CLOSE    | BEGIN    | false
            CLOSING SEAL_LATE RETRY_PAUSE PEER_CATCHES_UP | CLOSE    | BEGIN    | false
            CLOSING IN_PROGRESS                           | CLOSE    | WAIT     | false
            CLOSING UNCHANGED                             | CLOSE    | SKIP     | false
            CLOSING LARGE REQUESTED                       | CLOSE    | SKIP     | false
            CLOSING UNREADABLE_LOG                        | CLOSE    | SKIP     | false
            CLOSING UNCONFIRMED                           | CLOSE    | SKIP     | false
            CLOSING SUSPECT                               | CLOSE    | SKIP     | false
            CLOSING PEER_FETCHES OVERDUE                  | CLOSE    | SKIP     | false
            """)
    void theFactsDecide(String names, Reason reason, Decision decision, boolean waitsForSeal) {
        List<Fact> facts = Stream.of(names.split(" ", -1)).map(Fact::valueOf).toList();
        assertThat(SnapshotPolicy.reason(facts::contains)).isEqualTo(reason);
        assertThat(SnapshotPolicy.decide(reason, facts::contains)).isEqualTo(decision);
        assertThat(SnapshotPolicy.waitsForSeal(facts::contains)).isEqualTo(waitsForSeal);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # interval          | shift | captured | limit
            100                 | 0     | 0        | 100
            100                 | 0     | 99       | 100
            100                 | 0     | 100      | 200
            100                 | 0.25  | 0        | 75
            100                 | 0.25  | 75       | 175
            100                 | 1     | 10       | 100
            1                   | 0.5   | 7        | 8
            9223372036854775807 | 0     | 10       | 9223372036854775807
            9223372036854775807 | 0.5   | 10       | 4611686018427387903
            9223372036854775807 | 1     | 10       | 9223372036854775807
            """)
    void theLogIsLongAtTheNextShiftedMultiple(long interval, double shift, long captured, long limit) {
        ReplicaOptions options = DEFAULTS.toBuilder()
                .snapshotEvery(interval, interval, Duration.ofHours(1))
                .build();
        assertThat(new SnapshotPolicy(options, shift).logLimit(new Extent(captured, captured), captured, 0))
                .isEqualTo(new Extent(limit, limit));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # snapshot MiB | log MiB | limit of entries    | limit MiB | overdue
            128            | 1       | 100000              | 128       | false
            500            | 499     | 9223372036854775807 | 500       | false
            500            | 500     | 100000              | 128       | false
            128            | 4096    | 100000              | 128       | true
            500            | 5095    | 100000              | 128       | false
            500            | 5096    | 100000              | 128       | true
            """)
    void aLargeSnapshotAllowsMoreLog(long snapshot, long log, long entries, long limit, boolean isOverdue) {
        SnapshotPolicy policy = new SnapshotPolicy(DEFAULTS, 0);
        assertThat(policy.logLimit(Extent.NONE, log << 20, snapshot << 20)).isEqualTo(new Extent(entries, limit << 20));
        assertThat(policy.isOverdue(log << 20, snapshot << 20)).isEqualTo(isOverdue);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # advised | unneeded | applied | last | pays
            100       | 100      | 150     | 200  | true
            100       | 99       | 150     | 200  | false
            100       | 100      | 149     | 200  | false
            """)
    void anEarlySnapshotMustPay(long advised, long unneeded, long applied, long last, boolean pays) {
        assertThat(SnapshotPolicy.paysEarly(advised, unneeded, applied, last)).isEqualTo(pays);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # option | relies on its log | can wait | healthy | asks
            true     | false             | true     | true    | true
            false    | false             | true     | true    | false
            true     | true              | true     | true    | false
            true     | false             | false    | true    | false
            true     | false             | true     | false   | false
            """)
    void aClosingReplicaAsks(boolean option, boolean reliesOnLog, boolean canWait, boolean isHealthy, boolean asks) {
        ReplicaOptions options = DEFAULTS.toBuilder().snapshotOnClose(option).build();
        assertThat(SnapshotPolicy.asksAtClose(options, reliesOnLog, canWait, isHealthy))
                .isEqualTo(asks);
    }
}
