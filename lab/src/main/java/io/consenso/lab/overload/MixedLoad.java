// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.overload;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.engine.EngineFactory;
import io.consenso.lab.overload.OpenLoad.Call;
import io.consenso.lab.overload.Testbed.Speeds;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/** Requests that arrive at fixed times at three simulated members and their clients, whether or not others were answered. */
record MixedLoad(Speeds speeds, Duration clientRoundTrip, Duration sync, List<Request> requests) {
    /** Sender 0 is the leader. Its followers come next, and then the remote clients. */
    static final int MEMBERS = 3;

    static final int SENDERS = MEMBERS + 3;

    /** A command or a query. The cost is the time that a state machine needs for it. */
    record Request(long atNanos, int sender, boolean isQuery, int bytes, long costNanos) {}

    MixedLoad {
        requests = requests.stream()
                .sorted(Comparator.comparingLong(Request::atNanos))
                .toList();
    }

    /**
     * Runs the load in a new simulation, and waits at most so long after the last arrival. Returns the calls that have
     * ended. Their numbers are indexes of the requests, and their times count from the start of the load.
     */
    List<Call> run(EngineFactory<?> engine, long seed, ReplicaOptions members, ClientOptions clients, Duration wait) {
        try (SimulatedTestbed bed = new SimulatedTestbed(seed, engine, MEMBERS, 1, speeds, members)) {
            var senders = connect(bed, clients);
            bed.groups
                    .getFirst()
                    .nodes()
                    .forEach(node -> node.disk().options(node.disk().options().withSync(sync, sync.dividedBy(10))));
            // Opens the sessions, and lets the clients find the leader.
            var first = senders.stream()
                    .map(sender -> sender.apply(false, NumberedCommands.command(-1, 32)))
                    .toList();
            bed.simulation.runUntil(() -> first.stream().allMatch(Future::isDone), Duration.ofMinutes(1));
            bed.run(Duration.ofMillis(1_500));

            long start = bed.nowNanos();
            List<Call> calls = new ArrayList<>();
            IntStream.range(0, requests.size()).forEach(number -> {
                Request request = requests.get(number);
                bed.after(Duration.ofNanos(request.atNanos()), () -> {
                    Bytes payload = NumberedCommands.command(number, request.bytes(), request.costNanos());
                    Future<?> _ = senders.get(request.sender())
                            .apply(request.isQuery(), payload)
                            .whenComplete((_, failure) -> calls.add(new Call(
                                    number, request.sender(), request.atNanos(), bed.nowNanos() - start, failure)));
                });
            });
            bed.simulation.runUntil(
                    () -> calls.size() == requests.size(),
                    wait.plusNanos(requests.getLast().atNanos()));
            return List.copyOf(calls);
        }
    }

    /** Returns a function for each sender. It submits a query if its first argument is true, and otherwise a command. */
    private List<BiFunction<Boolean, Bytes, CompletableFuture<Bytes>>> connect(
            SimulatedTestbed bed, ClientOptions options) {
        SimulatedCluster<NumberedCommands> group = bed.groups.getFirst();
        PeerId leader = group.leader().orElseThrow();
        List<BiFunction<Boolean, Bytes, CompletableFuture<Bytes>>> senders = new ArrayList<>();
        for (PeerId peer : group.peers()) {
            senders.add(
                    peer.equals(leader) ? 0 : senders.size(),
                    (isQuery, payload) ->
                            isQuery ? group.query(peer, payload, ReadMode.LINEARIZABLE) : group.propose(peer, payload));
        }
        LinkOptions near = SimulatedTestbed.link(speeds);
        LinkOptions far = near.withDelay(clientRoundTrip.dividedBy(2), near.delayMean());
        while (senders.size() < SENDERS) {
            SimulatedNode node = bed.simulation.node(PeerId.of("client" + senders.size()));
            for (PeerId peer : group.peers()) {
                bed.simulation.network().options(node.peer(), peer, far);
                bed.simulation.network().options(peer, node.peer(), far);
            }
            node.run(() -> {
                Client client = bed.openClient(node, options);
                senders.add((isQuery, payload) ->
                        node.call(() -> isQuery ? client.query(payload) : client.propose(payload)));
            });
        }
        return senders;
    }
}
