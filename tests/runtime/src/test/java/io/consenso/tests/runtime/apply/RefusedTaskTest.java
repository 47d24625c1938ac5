// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.spi.Host;
import io.consenso.testkit.simulation.ForwardingHost;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import io.consenso.tests.runtime.fixture.Warnings;
import org.junit.jupiter.api.Test;

/** Tests a replica whose lanes have no memory for a task. */
class RefusedTaskTest extends ReplicaTest {
    private boolean refusesNext;

    private final class RefusingLane implements Host.Lane {
        private final Host.Lane lane;

        RefusingLane(Host.Lane lane) {
            this.lane = lane;
        }

        @Override
        public void execute(Runnable task) {
            if (refusesNext) {
                refusesNext = false;
                throw new OutOfMemoryError("expected by the test");
            }
            lane.execute(task);
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            lane.after(delayNanos, task);
        }

        @Override
        public void close() {
            lane.close();
        }
    }

    @Test
    void aHaltWhoseOwnTaskIsRefusedIsLoggedAndEndsTheCalls() {
        prepare(1, 1);
        cluster.host((_, host) -> new ForwardingHost(host) {
                    @Override
                    public Lane lightLane(String name) {
                        return name.endsWith("-loop") ? new RefusingLane(super.lightLane(name)) : super.lightLane(name);
                    }
                })
                .start();
        PeerId only = cluster.awaitLeader(SOON);
        var waiting = cluster.query(only, Bytes.EMPTY, ReadMode.atLeast(1_000));
        hooks(only).apply = _ -> {
            refusesNext = true;
            throw new OutOfMemoryError("expected by the test");
        };

        try (Warnings warnings = new Warnings()) {
            var command = send(only, "fills the heap");

            assertThat(failureOf(waiting)).isInstanceOf(ConsensusException.Halted.class);
            assertThat(failureOf(command)).isInstanceOf(ConsensusException.OutcomeUnknown.class);
            assertThat(refusesNext).isFalse();
            assertThat(warnings.take()).containsOnlyOnce(GROUP + "/" + only + ": halted");
        }
    }

    @Test
    void theCheckpointsOfTheHaltedReplicaFail() {
        PeerId only = start(1);
        cluster.host((_, host) -> new ForwardingHost(host) {
            @Override
            public Lane lane(String name) {
                return name.endsWith("-apply") ? new RefusingLane(super.lane(name)) : super.lane(name);
            }
        });
        cluster.crash(only);
        restart(only);
        propose(cluster.awaitLeader(SOON), "first");
        run(1_000);

        refusesNext = true;
        assertThat(failureOf(cluster.checkpoint(only))).isInstanceOf(ConsensusException.Halted.class);
        assertThat(cluster.isHalted(only)).isTrue();
        assertThat(failureOf(cluster.checkpoint(only))).isInstanceOf(ConsensusException.Halted.class);
    }
}
