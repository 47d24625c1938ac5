// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.StateMachine;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One rollout both changes outcomes and declares a migration. */
@Tag("slow")
class MigrationAfterConvergenceTest extends ClusterTest<StateMachine> {
    private final Set<PeerId> upgraded = new HashSet<>();

    @Override
    public StateMachine machine(PeerId peer) {
        return new Renumbering(upgraded.contains(peer));
    }

    @Override
    public void forget() {
        upgraded.clear();
    }

    @Test
    void theMigrationBeginsOnOneState() {
        prepare(3, 1);
        options.haltOnDivergence(false);
        cluster.options(peer -> options.version(upgraded.contains(peer) ? 2 : 1).build())
                .start();
        for (PeerId peer : cluster.peers()) {
            cluster.await(send(cluster.awaitLeader(SOON), upgraded.size() + "=job"), SOON);
            run(1_000);
            checkpoint(peer);
            upgraded.add(peer);
            cluster.crash(peer);
            cluster.restart(peer);
            run(5_000);
        }
        String jobs = jobsOf(cluster.peer(1));
        assertThat(jobs).matches("2 \\{0=.*1=.*2=.*");
        assertThat(cluster.peers()).extracting(this::jobsOf).containsOnly(jobs);

        options.haltOnDivergence(true);
        cluster.loseDisk(cluster.peer(1));
        run(5_000);
        cluster.await(cluster.replaceStorage(cluster.awaitLeader(SOON), cluster.peer(1)), SOON);
        assertThat(jobsOf(cluster.peer(1))).isEqualTo(jobs);
    }

    private String jobsOf(PeerId peer) {
        return cluster.await(cluster.query(peer, Bytes.EMPTY, ReadMode.LINEARIZABLE), SOON)
                .toUtf8();
    }

    /** The new build puts the digit 9 before the id of each job. */
    private static final class Renumbering extends HeapMigrationTest.Styled implements StateMachine {
        private final String prefix;

        Renumbering(boolean isNew) {
            super(new HeapJobs(new Build(isNew ? Set.of(2) : Set.of(), () -> {}, () -> {})));
            prefix = isNew ? "9" : "";
        }

        @Override
        public Bytes apply(Command command) {
            Bytes job = Bytes.ofUtf8(prefix + command.payload().toUtf8());
            jobs.apply(new Command(1, 0, 0, 0, job));
            return job;
        }
    }
}
