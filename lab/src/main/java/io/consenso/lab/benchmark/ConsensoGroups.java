// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.examples.Protocol;
import io.consenso.lab.measure.LocalNodes;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Groups of Consenso with its defaults, except that they fall asleep soon. */
final class ConsensoGroups implements GroupsSystem {
    static final Duration SLEEP_AFTER = Duration.ofMillis(300);

    /** Groups start in steps of this size. Thousands of elections at the same time would overload a small machine. */
    private static final int GROUPS_PER_STEP = 500;

    private final Protocol protocol;
    private final LocalNodes nodes = new LocalNodes(BenchGroup.SIZE);
    private int started;

    ConsensoGroups(Protocol protocol) throws IOException {
        this.protocol = protocol;
    }

    private record Leader(Replica replica) implements Group {
        @Override
        public CompletableFuture<?> write(byte[] command) {
            return replica.propose(Bytes.wrap(command));
        }

        @Override
        public long epoch() {
            return replica.status().epoch();
        }
    }

    @Override
    public List<Group> start(int count) throws IOException, InterruptedException {
        List<Group> groups = new ArrayList<>();
        while (groups.size() < count) {
            startTogether(Math.min(GROUPS_PER_STEP, count - groups.size()))
                    .forEach(leader -> groups.add(new Leader(leader)));
        }
        return groups;
    }

    private List<Replica> startTogether(int count) throws IOException, InterruptedException {
        List<PeerId> voters = nodes.all().stream().map(Node::self).toList();
        List<Replica> replicas = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String group = "group-" + started++;
            for (Node node : nodes.all()) {
                replicas.add(node.replica(group)
                        .voters(voters)
                        .engine(protocol.engine(Protocol.ELECTION_TIMEOUT))
                        .stateMachine(new ConsensoSystem.Counter(new AtomicLong()))
                        .options(ReplicaOptions.defaults().toBuilder()
                                .sleepAfter(SLEEP_AFTER)
                                .build())
                        .start());
            }
        }
        return LocalNodes.awaitLeaders(replicas, count);
    }

    @Override
    public OptionalLong framesSent() {
        return OptionalLong.of(nodes.framesSent());
    }

    @Override
    public void close() throws IOException {
        nodes.close();
    }
}
