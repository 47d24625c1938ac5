// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static io.consenso.tests.runtime.fixture.PartitionedCluster.NAME;
import static io.consenso.tests.runtime.fixture.PartitionedCluster.n;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.consenso.Bytes;
import io.consenso.partitions.Partitions;
import io.consenso.runtime.Backup;
import io.consenso.runtime.Node;
import io.consenso.runtime.NodeAccess;
import io.consenso.testkit.trial.internal.partitions.SimulatedPartitions;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Tally;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** An application replaces a group with partitions of the same name, or the reverse. */
@Tag("slow")
class GroupOfSameNameTest extends PartitionedTest {
    private interface Step {
        void run(Node node) throws IOException;
    }

    @BeforeEach
    void prepareOneCopy() {
        prepare(1);
        cluster.settings = (_, builder) -> builder.copies(1);
    }

    private void storeGroupOn(int node) {
        byte[] state = Bytes.ofLong(7).toArray();
        cluster.offline(node, storage -> Backup.importState(new ByteArrayInputStream(state), storage, NAME, n(node)));
    }

    private void startGroup(Node node) throws IOException {
        node.replica(NAME)
                .engine(engine())
                .stateMachine(new Tally())
                .voters(List.of(n(1)))
                .start();
    }

    private void assertReadyWith(Step afterStart) {
        SimulatedPartitions nodes = new SimulatedPartitions(cluster.simulation, NAME, (_, node) -> {
            Partitions partitions = Partitions.builder(NAME)
                    .partitions(1)
                    .copies(1)
                    .engine(engine())
                    .stateMachine(_ -> new Tally())
                    .autopilot(cluster.autopilots)
                    .start(node, () -> SimulatedPartitions.addresses(List.of(n(1))));
            afterStart.run(node);
            return partitions;
        });
        nodes.boot(n(1));
        cluster.until(() -> nodes.on(n(1)).filter(own -> own.health().isReady()).isPresent());
    }

    @Test
    void noNodeFoundsThePartitionsUntilTheGroupIsRemoved() {
        storeGroupOn(2);
        cluster.want(1, 2);
        cluster.boot(1, 2);
        cluster.run(8_000);
        for (int node : List.of(1, 2)) {
            assertThat(cluster.on(node).health().problem().orElse(""))
                    .contains("[n2] have the data of the group 'orders'");
            assertThat(cluster.node(node).storage().groups()).isSubsetOf(NAME);
        }
        cluster.offline(2, storage -> storage.removeGroup(NAME));
        cluster.boot(2);
        cluster.awaitSettled();
    }

    @Test
    void aGroupThatWasOnlyReadDoesNotCount() {
        cluster.offline(1, storage -> storage.log(NAME));
        cluster.found(1);
    }

    @Test
    void anApplicationMayRunBoth() {
        storeGroupOn(1);
        assertReadyWith(this::startGroup);
    }

    @Test
    void anApplicationMayRetireTheGroup() {
        storeGroupOn(1);
        assertReadyWith(node -> new NodeAccess(node).retire(NAME));
    }

    @Test
    void partitionsThatHaveRunOnlyWarn() {
        cluster.found(1);
        storeGroupOn(1);
        cluster.found(1);
        assertThat(cluster.warnings()).anyMatch(line -> line.contains("also has the data of the group 'orders'"));
    }

    @Test
    void aGroupBesidePartitionsWarns() {
        cluster.found(1);
        cluster.crash(1);
        Logger logger = (Logger) LoggerFactory.getLogger(Node.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            assertReadyWith(this::startGroup);
        } finally {
            logger.detachAppender(log);
        }
        assertThat(log.list).anyMatch(event -> event.getFormattedMessage().contains("partitions of the same name"));
    }
}
