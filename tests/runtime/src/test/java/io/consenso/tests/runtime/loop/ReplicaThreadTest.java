// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.spi.Host;
import io.consenso.testkit.simulation.ForwardingHost;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests which tasks a replica allows to run on the calling thread. {@code SystemHostTest} tests that an idle
 * lane then uses this thread.
 */
class ReplicaThreadTest extends ReplicaTest {
    private final List<Submission> submissions = new ArrayList<>();

    /** The thread on which a task may run. */
    private enum RunsOn {
        CALLER,
        OTHER
    }

    private record Submission(PeerId peer, String lane, RunsOn thread) {}

    @Test
    void aFollowerWritesOnTheCallingThreadAndALeaderDoesNot() {
        PeerId leader = startRecording();
        replicate(leader);
        assertThat(threads(leader, "-log")).containsOnly(RunsOn.OTHER);
        others(leader).forEach(follower -> assertThat(threads(follower, "-log")).containsOnly(RunsOn.CALLER));
    }

    @Test
    void aStateMachineRunsOnTheCallingThreadOnlyWhileItIsQuick() {
        PeerId leader = startRecording();
        assertThat(applyTaking(leader, 400)).containsOnly(RunsOn.CALLER);
        assertThat(applyTaking(leader, 600)).as("after a quick command").containsOnly(RunsOn.CALLER);
        assertThat(applyTaking(leader, 400)).as("after a slow command").containsOnly(RunsOn.OTHER);
        assertThat(applyTaking(leader, 400)).as("after a quick command").containsOnly(RunsOn.CALLER);
    }

    @Test
    void onlyALoneQueryRunsTheLoopOnTheCallingThread() {
        PeerId follower = others(startRecording()).getFirst();
        delayMessages(10, 0);
        assertThat(query(follower)).as("alone").containsExactly(RunsOn.CALLER);
        run(1);
        assertThat(query(follower)).as("while another is unanswered").containsExactly(RunsOn.OTHER);
        run(100);
        assertThat(query(follower)).as("alone again").containsExactly(RunsOn.CALLER);
    }

    private PeerId startRecording() {
        prepare(3, 1);
        cluster.host((node, host) -> new RecordingHost(node.peer(), host)).start();
        PeerId leader = cluster.awaitLeader(SOON);
        replicate(leader);
        return leader;
    }

    /** Records the tasks of one command on all replicas. */
    private void replicate(PeerId leader) {
        submissions.clear();
        propose(leader, "a");
        run(100);
    }

    private List<RunsOn> applyTaking(PeerId leader, long micros) {
        hooks(leader).apply = _ -> node(leader).takes(Duration.ofNanos(micros * 1_000));
        replicate(leader);
        // The seal follows.
        return threads(leader, "-apply").subList(0, 1);
    }

    /** Submits a query and returns how the call woke the loop. */
    private List<RunsOn> query(PeerId peer) {
        node(peer).run(() -> {
            submissions.clear();
            var _ = replica(peer).query(Bytes.EMPTY, ReadMode.LINEARIZABLE);
        });
        return threads(peer, "-loop");
    }

    private List<RunsOn> threads(PeerId peer, String laneSuffix) {
        return submissions.stream()
                .filter(task -> task.peer().equals(peer) && task.lane().endsWith(laneSuffix))
                .map(Submission::thread)
                .toList();
    }

    private final class RecordingHost extends ForwardingHost {
        private final PeerId peer;

        RecordingHost(PeerId peer, Host host) {
            super(host);
            this.peer = peer;
        }

        @Override
        public Lane lane(String name) {
            return recording(name, super.lane(name));
        }

        @Override
        public Lane lightLane(String name) {
            return recording(name, super.lightLane(name));
        }

        private Lane recording(String name, Lane lane) {
            return new Lane() {
                @Override
                public void execute(Runnable task) {
                    submissions.add(new Submission(peer, name, RunsOn.CALLER));
                    lane.execute(task);
                }

                @Override
                public void defer(Runnable task) {
                    submissions.add(new Submission(peer, name, RunsOn.OTHER));
                    lane.defer(task);
                }

                @Override
                public void after(long delayNanos, Runnable task) {
                    lane.after(delayNanos, task);
                }

                @Override
                public void close() {
                    lane.close();
                }
            };
        }
    }
}
