// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.Addresses;
import io.consenso.ForeignText;
import io.consenso.Health;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.partitions.PartitionClient;
import io.consenso.runtime.Node;
import io.consenso.spi.Host;
import io.consenso.spi.Transport;
import io.consenso.spring.boot.internal.shutdown.Shutdown;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** The clients of a process that is no member. They share one transport. */
final class RemoteGroups extends Groups {
    private static final Logger LOG = ForeignText.logger(RemoteGroups.class);
    private static final String ADDRESSES = "consenso.client.addresses";
    private static final String REMEDY =
            ". Restart the application. With consenso.client.follows-new-histories=true, it continues after a restore";
    private static final ClientOptions LISTING = ClientOptions.defaults().withRequestTimeout(Duration.ofSeconds(3));

    private final String addresses;
    private final ClientOptions options;
    private final boolean followsNewHistories;
    private final Duration shutdownTimeout;
    private final Transport transport;
    private final Map<String, Client> clients = new ConcurrentHashMap<>();
    private final Map<String, PartitionClient> partitions = new ConcurrentHashMap<>();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    /** The last question for the groups of the members. The transport allows one at a time. Guarded by this. */
    private CompletableFuture<SortedSet<String>> listing = CompletableFuture.completedFuture(new TreeSet<>());

    RemoteGroups(ConsensoProperties properties, NetworkSettings settings) {
        ConsensoProperties.Client client = properties.client();
        shutdownTimeout = properties.shutdownTimeout();
        followsNewHistories = client.followsNewHistories();
        String list = PropertyText.list(ADDRESSES, client.addresses()).orElseThrow();
        addresses = StartFailure.checking(ADDRESSES, () -> Addresses.parseList(list)).stream()
                .map(Addresses::format)
                .collect(Collectors.joining(","));
        options = StartFailure.checking(
                "An option under consenso",
                () -> new ClientOptions(
                        properties.requestTimeout(),
                        properties.sessionTtl(),
                        client.pendingMax(),
                        client.pendingBytesMax().toBytes()));
        NettyOptions.Builder network = StartFailure.checking(ADDRESSES, () -> NettyOptions.client(addresses));
        NettyOptions applied = settings.apply(network);
        try {
            transport = NettyTransport.bind(applied);
        } catch (IOException e) {
            throw NetworkSettings.failure(e, applied);
        }
        LOG.info("Consenso runs as a remote client of {}, {}", addresses, NetworkSettings.security(applied));
    }

    @Override
    public Client start(String group) {
        return clients.computeIfAbsent(group, name -> {
            Client client = Client.open(transport, name, options);
            return followsNewHistories ? client.followNewHistories() : client;
        });
    }

    @Override
    public PartitionClient startPartitions(String name) {
        return partitions.computeIfAbsent(name, _ -> {
            PartitionClient client = PartitionClient.open(transport, name, options);
            return followsNewHistories ? client.followNewHistories() : client;
        });
    }

    @Override
    public void started() {
        var _ = problem()
                .thenAccept(problem -> problem.filter(_ -> !isClosed.get()).ifPresent(LOG::warn));
    }

    private synchronized CompletableFuture<Optional<String>> problem() {
        if (listing.isDone()) {
            listing = Client.groups(transport, LISTING);
        }
        return listing.thenCompose(this::missingFrom)
                .exceptionally(failure -> Optional.of(
                        "No member at " + addresses + " answers this client. Members need consenso.serves-clients=true,"
                                + " and the same consenso.cluster and secret or authority. Cause: "
                                + Objects.requireNonNullElse(failure.getCause(), failure)
                                        .getMessage()));
    }

    private CompletableFuture<Optional<String>> missingFrom(Set<String> groups) {
        Set<String> missing = new ConcurrentSkipListSet<>(clients.keySet());
        missing.removeAll(groups);
        Set<String> served = groups.stream()
                .map(group -> clients.containsKey(group)
                        ? group
                        : PartitionSets.ownerOf(group).orElse(group))
                .collect(Collectors.toCollection(TreeSet::new));
        List<CompletableFuture<?>> questions = new ArrayList<>();
        partitions.forEach((name, client) -> {
            // The member that has answered may hold no copy.
            if (groups.stream().noneMatch(group -> PartitionSets.ownerOf(group).equals(Optional.of(name)))) {
                missing.add(name);
                questions.add(client.placement().thenRun(() -> missing.remove(name)));
            }
        });
        return CompletableFuture.allOf(questions.toArray(CompletableFuture<?>[]::new))
                .orTimeout(LISTING.requestTimeout().toNanos(), TimeUnit.NANOSECONDS)
                .handle((_, _) -> missing.isEmpty()
                        ? Optional.empty()
                        : Optional.of(ForeignText.line(
                                "The members at " + addresses + " serve the groups " + served + ", but not " + missing
                                        + (served.isEmpty() ? ". They need consenso.serves-clients=true" : ""))));
    }

    @Override
    public Node node() {
        throw new IllegalStateException("a remote client has no node");
    }

    /** Fails only if a client has ended. Neither a restart nor another instance helps while the members are away. */
    @Override
    public Health probe() {
        return healths()
                .filter(health -> !health.isLive())
                .findFirst()
                .map(ended -> new Health(false, ended.problem().map(text -> text + REMEDY)))
                .orElseGet(() -> new Health(true, Optional.empty()));
    }

    private Stream<Health> healths() {
        return Stream.of(
                        clients.values().stream().map(Client::health),
                        partitions.values().stream().map(PartitionClient::health),
                        healthOfUsers())
                .flatMap(some -> some);
    }

    /** An idle client learns of a new history only from a request. */
    private void askMembers() {
        CompletableFuture<?>[] answers = clients.values().stream()
                .filter(client -> client.identity().isPresent())
                .map(client -> client.admin().status())
                .toArray(CompletableFuture<?>[]::new);
        Host.system()
                .await(
                        CompletableFuture.allOf(answers),
                        LISTING.requestTimeout().toNanos());
        Stream.of(answers).forEach(answer -> answer.cancel(false));
    }

    @Override
    public HealthReport report() {
        Map<String, Object> details = new TreeMap<>(
                Map.of("mode", "client", "addresses", addresses, "groups", new TreeSet<>(clients.keySet())));
        if (!partitions.isEmpty()) {
            details.put("partitions", new TreeSet<>(partitions.keySet()));
        }
        CompletableFuture<Optional<String>> ofMembers = problem();
        askMembers();
        Optional<String> problem = probe().problem()
                .or(ofMembers::join)
                .or(() -> healths().flatMap(health -> health.problem().stream()).findFirst());
        problem.ifPresent(text -> details.put("problem", text));
        return new HealthReport(problem.isEmpty() ? "UP" : "DOWN", details);
    }

    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            List<AutoCloseable> parts = new ArrayList<>(clients.values());
            parts.addAll(partitions.values());
            Shutdown.close(parts, transport, leftOf(shutdownTimeout));
        }
    }
}
