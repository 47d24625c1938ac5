// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.runtime.NodeOptions;
import io.consenso.spi.Frame;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.Transport;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests groups whose transport drops the frames for which the memory budget has no room. */
class SendBudgetTest extends ReplicaTest {
    private static final Bytes LARGE = Bytes.wrap(new byte[1_500_000]);

    @Test
    void aLeaderIsElectedAlthoughTheUncommittedEntriesDoNotFitTheSendQueueTogether() {
        prepare(3, 1);
        cluster.nodeOptions(NodeOptions.builder().memoryBytesMax(20_000_000).build());
        cluster.transport(QueueingTransport::new);
        PeerId leader = cluster.start().awaitLeader(SOON);
        propose(leader, "a");
        deafen(leader);
        for (int i = 0; i < 2; i++) {
            var _ = cluster.propose(leader, LARGE);
            run(50);
        }

        cluster.crash(leader);

        assertThat(propose(cluster.awaitLeader(SOON), "b")).isEqualTo(4);
    }

    /** Holds the memory of each long frame for a millisecond, as a send queue does. */
    static final class QueueingTransport extends ForwardingTransport {
        private static final int SHORT_BYTES_MAX = 1 << 10;

        private final SimulatedNode node;
        private final Map<PeerId, MemoryBudget.Account> queues = new HashMap<>();
        private MemoryBudget budget = MemoryBudget.of(Long.MAX_VALUE);

        QueueingTransport(SimulatedNode node, Transport transport) {
            super(transport);
            this.node = node;
        }

        @Override
        public void limit(MemoryBudget ofNode, int connectionsMax) {
            budget = ofNode;
        }

        @Override
        public void send(String group, PeerId to, Frame frame) {
            long bytes = frame.length();
            if (bytes > SHORT_BYTES_MAX) {
                MemoryBudget.Account queue =
                        queues.computeIfAbsent(to, _ -> budget.open(MemoryBudget.Use.MEMBER_OUTPUT));
                if (!queue.tryAcquire(bytes)) {
                    return;
                }
                node.host().lane("socket").after(Duration.ofMillis(1).toNanos(), () -> queue.release(bytes));
            }
            super.send(group, to, frame);
        }
    }
}
