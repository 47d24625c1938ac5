// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.examples.Protocol;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.tests.fixtures.Seeds;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the {@link EtcdTrial}. {@code -Dconsenso.seed} sets the first seed, {@code -Dconsenso.seeds} their number, and
 * {@code -Dconsenso.schedule} the faults. The files of RocksDB are in {@code /dev/shm}, or in {@code -Dconsenso.files}.
 */
class EtcdTrialTest {
    /** A series of this length must reach every {@link Case}. */
    private static final int SERIES = 150;

    @Test
    @Tag("long")
    void raft() {
        runSeries(Protocol.RAFT);
    }

    @Test
    @Tag("long")
    void paxos() {
        runSeries(Protocol.PAXOS);
    }

    /** A seed does not fix the size of the files of RocksDB, on which the simulated time of a snapshot depends. */
    @Test
    @Tag("long")
    void aSeedWithoutSnapshotsRepeatsExactly() {
        for (Protocol engine : Protocol.values()) {
            EtcdTrial.Report report = EtcdTrial.runWithoutSnapshots(engine, 852);
            assertThat(report.faults()).isNotEmpty();
            assertThat(report.reached()).doesNotContainKey(Case.SNAPSHOT);
            assertThat(EtcdTrial.runWithoutSnapshots(engine, 852)).isEqualTo(report);
        }
    }

    private static void runSeries(Protocol engine) {
        int seeds = Integer.getInteger(
                "consenso.seeds", System.getProperty("consenso.seed") == null ? Seeds.share(SERIES) : 1);
        Map<Case, Long> reached = new EnumMap<>(Case.class);
        Map<FaultKind, Long> faults = new EnumMap<>(FaultKind.class);
        long fingerprint = 0;
        for (int i = 0; i < seeds; i++) {
            EtcdTrial.Report report = EtcdTrial.run(engine, firstSeed() + i);
            report.reached().forEach((what, count) -> reached.merge(what, count, Long::sum));
            report.faults().forEach((kind, count) -> faults.merge(kind, count, Long::sum));
            fingerprint = 31 * fingerprint + report.fingerprint();
        }
        System.out.println(engine.word() + ": " + seeds + " seeds from " + firstSeed() + " pass, with the fingerprint "
                + Long.toHexString(fingerprint) + "\nreached: " + reached + "\nfaults: " + faults);
        if (seeds >= SERIES) {
            assertThat(reached).containsKeys(Case.values());
        }
    }

    private static long firstSeed() {
        return Long.getLong("consenso.seed", Long.getLong("consenso.seed.default", 1));
    }
}
