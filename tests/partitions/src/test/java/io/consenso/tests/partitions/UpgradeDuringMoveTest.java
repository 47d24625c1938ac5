// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static io.consenso.tests.runtime.fixture.PartitionedCluster.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.MigratingState;
import io.consenso.runtime.Replica;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Tally;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The application gets version 2, which needs a migration, while partitions move. */
@Tag("long")
class UpgradeDuringMoveTest extends PartitionedTest {
    private final Set<Integer> upgraded = new HashSet<>();
    private boolean mayEndMigration = true;

    /** Halts if it misses or repeats a part. */
    private final class MigratingTally extends Tally implements MigratingState {
        private final int node;
        private boolean hasBegun;
        private long parts;

        MigratingTally(int node) {
            this.node = node;
        }

        @Override
        public Set<Integer> migrationVersions() {
            return Set.of(2);
        }

        @Override
        public void migrationBegan(int version) {
            hasBegun = true;
        }

        @Override
        public void versionRaised(int version) {
            hasBegun = true;
        }

        @Override
        public Part planPart(int version, int rowsMax) {
            cluster.node(node).takes(Duration.ofMillis(20));
            return new Part(Bytes.ofLong(parts), 1, mayEndMigration && parts > 2 ? 0 : 1);
        }

        @Override
        public void applyPart(int version, Bytes changes) {
            assertThat(changes.toLong()).isEqualTo(parts);
            parts++;
        }

        @Override
        public Snapshot snapshot() {
            Snapshot count = super.snapshot();
            Bytes progress = hasBegun ? Bytes.ofLong(parts) : Bytes.EMPTY;
            return out -> {
                progress.writeTo(out);
                count.writeTo(out);
            };
        }

        @Override
        public void restore(InputStream in) throws IOException {
            parts = hasBegun ? new DataInputStream(in).readLong() : 0;
            super.restore(in);
        }
    }

    private Load found(int count) {
        prepare(count);
        cluster.options.trailingEntries(0);
        cluster.settings = (number, builder) -> builder.options(cluster.options
                        .version(upgraded.contains(number) ? 2 : 1)
                        .build())
                .stateMachine(_ -> upgraded.contains(number) ? new MigratingTally(number) : new Tally());
        cluster.found(1, 2, 3);
        return new Load(cluster, cluster.client(1), Duration.ofMillis(200), all());
    }

    private void upgrade(int... nodes) {
        for (int node : nodes) {
            cluster.await(cluster.stop(node));
            cluster.run(100);
            upgraded.add(node);
            cluster.boot(node);
            cluster.awaitReady(node);
        }
    }

    private Stream<Replica> replicas() {
        return all().mapToObj(cluster::group).flatMap(cluster::replicasOf);
    }

    private void checkpoint() {
        for (Replica replica : replicas().toList()) {
            cluster.await(cluster.simulation.node(replica.node().self()).call(replica::checkpoint));
        }
    }

    private void awaitVersion() {
        cluster.until(
                () -> replicas().allMatch(replica -> replica.status().version().application() == 2));
    }

    private void assertEnds(Load load) {
        cluster.awaitSettled();
        awaitVersion();
        load.stop();
        assertThat(load.failures()).isEmpty();
    }

    @Test
    void allCopiesMoveInTheMiddleOfAMigration() {
        Load load = found(1);
        mayEndMigration = false;
        upgrade(1, 2, 3);
        cluster.until(() -> replicas().allMatch(replica -> replica.migration().isPresent()));
        checkpoint();
        upgraded.addAll(List.of(4, 5, 6));
        cluster.found(4, 5, 6);
        assertThat(replicas()).allMatch(replica -> replica.status().version().application() == 1);
        mayEndMigration = true;
        assertEnds(load);
    }

    @Test
    void aRolloutPassesWhileNodesOfTheOldBuildGetTheirShare() {
        Load load = found(4);
        cluster.want(1, 2, 3, 4, 5, 6);
        cluster.boot(4, 5, 6);
        cluster.until(() -> replicas().count() > 12);
        upgrade(1, 2, 3, 4, 5, 6);
        assertEnds(load);
    }

    /** A node with the old build is added after the version has risen. */
    @Test
    void aMoveWaitsForTheUpgradeOfItsNode() {
        Load load = found(1);
        upgrade(1, 2, 3);
        awaitVersion();
        cluster.want(1, 2, 4);
        cluster.boot(4);
        awaitAdvice(1, "n4 only supports version 1 of the application");
        assertThat(cluster.on(4).health().isReady()).as(cluster::describe).isTrue();
        assertThat(holders(cluster.awaitPlacement(_ -> true))).containsExactly(List.of(n(1), n(2), n(3)));
        upgrade(4);
        assertEnds(load);
    }
}
