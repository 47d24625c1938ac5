// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.partitions;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.GroupCalls;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.client.ClientOptions;
import io.consenso.partitions.PartitionCalls;
import io.consenso.testkit.history.History;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.trial.Workload;
import io.consenso.testkit.trial.internal.check.Tagged;
import io.consenso.testkit.trial.internal.load.Requests;
import io.consenso.testkit.trial.internal.load.Requests.Drawn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The clients of a run. Every second one is a remote process; the others call on any node. */
final class Callers {
    private static final int SEQUENCE_LENGTH = 3;

    private final Simulation simulation;
    private final Shape shape;
    private final SimulatedPartitions cluster;
    private final List<? extends CheckedPartition<?>> partitions;
    private final Requests requests;
    private final RandomGenerator random;
    private final Supplier<Set<PeerId>> wanted;
    private int processes;
    private boolean isStopped;

    /** The calls of one process. */
    record Caller(SimulatedNode process, PartitionCalls calls) {}

    Callers(
            Simulation simulation,
            Shape shape,
            SimulatedPartitions cluster,
            List<? extends CheckedPartition<?>> partitions,
            Requests requests,
            Supplier<Set<PeerId>> wanted) {
        this.simulation = simulation;
        this.shape = shape;
        this.cluster = cluster;
        this.partitions = partitions;
        this.requests = requests;
        this.wanted = wanted;
        random = simulation.random("clients");
    }

    void start(int clients) {
        for (int client = 0; client < clients; client++) {
            later(client, client % 2 == 0 ? Optional.empty() : Optional.of(remote()));
        }
    }

    void stop() {
        isStopped = true;
    }

    /** Opens a client in a new process that knows one of the wanted nodes. */
    Caller remote() {
        SimulatedNode process = simulation.node(PeerId.of("client" + ++processes));
        ClientOptions options =
                ClientOptions.defaults().withRequestTimeout(shape.options().requestTimeout());
        return new Caller(process, cluster.client(process, Shape.oneOf(random, wanted.get()), options));
    }

    Optional<Caller> member(PeerId node) {
        return cluster.on(node).map(calls -> new Caller(simulation.node(node), calls));
    }

    private void later(int client, Optional<Caller> remote) {
        simulation.after(Duration.ofNanos(random.nextLong(shape.intervals(6).toNanos())), () -> {
            if (!isStopped) {
                var _ = remote.or(() -> member(Shape.oneOf(random, shape.nodes())))
                        .map(caller -> ask(caller, client))
                        .orElse(CompletableFuture.completedFuture(true))
                        .thenRun(() -> later(client, remote.map(this::mayReplace)));
            }
        });
    }

    private Caller mayReplace(Caller remote) {
        if (random.nextInt(40) > 0 || isStopped) {
            return remote;
        }
        simulation.after(shape.options().requestTimeout(), remote.process()::kill);
        return remote();
    }

    /** Sends one request, or some without waiting in between. */
    private CompletableFuture<Boolean> ask(Caller caller, int client) {
        int number = random.nextInt(5) == 0 ? SEQUENCE_LENGTH : 1;
        Map<Integer, List<Long>> commands = new TreeMap<>();
        CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
        for (int sent = 0; sent < number; sent++) {
            Drawn drawn = requests.next(random, client);
            Workload.Request request = drawn.request();
            int partition = partitionOf(request).orElseGet(() -> random.nextInt(shape.count()));
            if (!request.isQuery()) {
                commands.computeIfAbsent(partition, _ -> new ArrayList<>())
                        .add((long) partitions.get(partition).history().size());
            }
            all = all.thenCombine(send(caller, client, partition, drawn), Boolean::logicalAnd);
        }
        commands.forEach((partition, ids) -> partitions.get(partition).expectInOrder(ids));
        return all;
    }

    private Optional<Integer> partitionOf(Workload.Request request) {
        return Optional.of(request.key())
                .filter(key -> !key.isEmpty())
                .map(key -> PartitionCalls.partitionOf(Bytes.ofUtf8(key), shape.count()));
    }

    /** Sends a request of the workload to this partition, if it has any. Returns whether the partition has answered. */
    CompletableFuture<Boolean> probe(Caller caller, int partition) {
        return Stream.generate(() -> requests.next(random, 0))
                .limit(20L * shape.count())
                .filter(drawn -> partitionOf(drawn.request()).orElse(partition) == partition)
                .findFirst()
                .map(drawn -> send(caller, 0, partition, drawn))
                .orElse(CompletableFuture.completedFuture(true));
    }

    /** Sends a command again on any node that runs. Returns false if there is none, or if the clients have stopped. */
    private boolean retries(int client, int partition, Drawn drawn) {
        List<Caller> members =
                shape.nodes().stream().flatMap(node -> member(node).stream()).toList();
        if (isStopped || members.isEmpty()) {
            return false;
        }
        var _ = send(members.get(random.nextInt(members.size())), client, partition, drawn);
        return true;
    }

    private CompletableFuture<Boolean> send(Caller caller, int client, int partition, Drawn drawn) {
        Workload.Request request = drawn.request();
        History history = partitions.get(partition).history();
        long id = drawn.invoke(client, history, partitions.get(partition).retries());
        return caller.process()
                .call(() -> {
                    GroupCalls group = request.key().isEmpty()
                            ? caller.calls().partition(partition)
                            : caller.calls().of(request.key());
                    return request.isQuery()
                            ? group.query(request.payload(), id % 2 == 0 ? ReadMode.LINEARIZABLE : ReadMode.LEASE)
                            : group.propose(Tagged.command(id, request.payload()));
                })
                .handle((reply, failure) -> {
                    history.complete(id, reply, failure);
                    drawn.ended(reply, failure, () -> retries(client, partition, drawn));
                    return failure == null || failure instanceof ConsensusException.Rejected;
                });
    }
}
