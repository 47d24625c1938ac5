// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.overload;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.engine.EngineFactory;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Transport;
import io.consenso.testkit.simulation.DiskOptions;
import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.simulation.Work;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Groups in the simulator. */
final class SimulatedTestbed implements Testbed {
    /** The default of the Netty transport. */
    private static final long QUEUED_BYTES_MAX = 64L << 20;

    final Simulation simulation;
    final List<SimulatedCluster<NumberedCommands>> groups = new ArrayList<>();
    private final List<PeerId> leaders = new ArrayList<>();
    private long bytesSent;

    SimulatedTestbed(long seed, EngineFactory<?> engine, int members, int groupCount, Speeds speeds) {
        this(
                seed,
                engine,
                members,
                groupCount,
                speeds,
                ReplicaOptions.builder().servesClients(true).build());
    }

    SimulatedTestbed(
            long seed, EngineFactory<?> engine, int members, int groupCount, Speeds speeds, ReplicaOptions options) {
        simulation = new Simulation(seed);
        simulation.network().options(link(speeds));
        simulation.network().filter((_, _, _, frame) -> {
            bytesSent += frame.length();
            return FrameFilter.Verdict.DELIVER;
        });
        Function<PeerId, NumberedCommands> machines = peer -> new NumberedCommands(cost -> {
            if (!cost.isZero()) {
                simulation.node(peer).takes(cost);
            }
        });
        SimulatedCluster<NumberedCommands> first = SimulatedCluster.ofEach(simulation, engine, members, machines);
        groups.add(first.options(options));
        IntStream.range(1, groupCount).forEach(i -> groups.add(first.furtherGroup("g" + i, engine, machines)));
        first.nodes().forEach(node -> limit(node, speeds));
        first.start().awaitLeader(Duration.ofMinutes(1));
        run(Duration.ofSeconds(3));
        groups.forEach(group -> leaders.add(group.awaitLeader(Duration.ofMinutes(1))));
    }

    /** Opens a client of the first group. It must be called on the node. */
    Client openClient(SimulatedNode node, ClientOptions options) {
        Transport toMembers = new ForwardingTransport(node.transport()) {
            @Override
            public Set<PeerId> peers() {
                return new TreeSet<>(groups.getFirst().peers());
            }
        };
        return Client.open(toMembers, groups.getFirst().name(), options, node.host());
    }

    static LinkOptions link(Speeds speeds) {
        return LinkOptions.reliable()
                .withDelay(speeds.roundTrip().dividedBy(2), Duration.ofNanos(100_000))
                .withBandwidth(speeds.linkBytesPerSecond(), QUEUED_BYTES_MAX);
    }

    static void limit(SimulatedNode node, Speeds speeds) {
        node.disk().options(DiskOptions.ssd().withBytesPerSecond(speeds.diskBytesPerSecond()));
        node.workTakes(Work.APPLY, speeds.apply());
    }

    @Override
    public long nowNanos() {
        return simulation.now();
    }

    @Override
    public void after(Duration delay, Runnable action) {
        simulation.after(delay, action);
    }

    @Override
    public void run(Duration time) {
        simulation.run(time);
    }

    @Override
    public CompletableFuture<Bytes> propose(int group, Bytes command) {
        return groups.get(group).propose(leaders.get(group), command);
    }

    @Override
    public long epoch(int group) {
        return groups.get(group).peers().stream()
                .flatMap(peer -> groups.get(group).replica(peer).stream())
                .mapToLong(replica -> replica.status().epoch())
                .reduce(0, Math::max);
    }

    @Override
    public long bytesSent() {
        return bytesSent;
    }

    @Override
    public void close() {
        simulation.close();
    }
}
