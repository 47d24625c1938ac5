// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.MigratingState;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.InputStream;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A follower that has restarted during a migration checks all rows at the end, in many slices. */
class LongCheckTest extends ClusterTest<LongCheckTest.Rows> {
    @Override
    public Rows machine(PeerId peer) {
        return new Rows();
    }

    @Override
    public void forget() {}

    @Test
    void aFollowerChecksItsSlicesWithoutPauses() {
        options.version(2);
        PeerId leader = start(3, 1);
        Rows follower = cluster.machine(others(leader).getFirst());
        follower.uncheckedSlices = 400;
        cluster.machine(leader).rowsLeft = 0;

        runUntil(() -> follower.uncheckedSlices < 400);
        run(1_000);

        assertThat(follower.uncheckedSlices).isZero();
        assertThat(cluster.status(leader).version().application()).isEqualTo(2);
    }

    static final class Rows implements StateMachine, MigratingState {
        int uncheckedSlices;
        long rowsLeft = 1;

        @Override
        public boolean checkProgress(int version) {
            uncheckedSlices = Math.max(0, uncheckedSlices - 1);
            return uncheckedSlices == 0;
        }

        @Override
        public Set<Integer> migrationVersions() {
            return Set.of(2);
        }

        @Override
        public Part planPart(int version, int rowsMax) {
            return new Part(Bytes.EMPTY, 1, rowsLeft);
        }

        @Override
        public void applyPart(int version, Bytes changes) {}

        @Override
        public Bytes apply(Command command) {
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.EMPTY;
        }

        @Override
        public Snapshot snapshot() {
            return Bytes.EMPTY::writeTo;
        }

        @Override
        public void restore(InputStream in) {}
    }
}
