// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.Addresses;
import io.consenso.Health;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.runtime.Node;
import io.consenso.spi.Transport;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The clients of a process that is no member. They share one transport. */
final class RemoteGroups implements Groups {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteGroups.class);
    private static final String ADDRESSES = "consenso.client.addresses";
    private static final ClientOptions LISTING = ClientOptions.defaults().withRequestTimeout(Duration.ofSeconds(3));

    private final String addresses;
    private final ClientOptions options;
    private final Duration shutdownTimeout;
    private final Transport transport;
    private final Map<String, Client> clients = new ConcurrentHashMap<>();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    /** The last question for the groups of the members. The transport allows one at a time. Guarded by this. */
    private CompletableFuture<SortedSet<String>> listing = CompletableFuture.completedFuture(new TreeSet<>());

    RemoteGroups(ConsensoProperties properties, NetworkSettings settings) {
        ConsensoProperties.Client client = properties.client();
        shutdownTimeout = properties.shutdownTimeout();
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
            throw NetworkSettings.failure(e);
        }
        LOG.info("Consenso runs as a remote client of {}, {}", addresses, NetworkSettings.security(applied));
    }

    @Override
    public Client start(String group) {
        return clients.computeIfAbsent(group, name -> Client.open(transport, name, options));
    }

    @Override
    public void started() {
        var unused = problem()
                .thenAccept(problem -> problem.filter(text -> !isClosed.get()).ifPresent(LOG::warn));
    }

    private synchronized CompletableFuture<Optional<String>> problem() {
        if (listing.isDone()) {
            listing = Client.groups(transport, LISTING);
        }
        return listing.handle((served, failure) -> failure == null
                ? missingFrom(served)
                : Optional.of(
                        "No member at " + addresses + " answers this client. Members need consenso.serves-clients=true,"
                                + " and the same consenso.cluster and TLS. Cause: " + failure.getMessage()));
    }

    private Optional<String> missingFrom(Set<String> served) {
        Set<String> missing = new TreeSet<>(clients.keySet());
        missing.removeAll(served);
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("The members at " + addresses + " serve the groups " + served + ", but not " + missing);
    }

    @Override
    public Node node() {
        throw new IllegalStateException("a remote client has no node");
    }

    /** Neither a restart nor another instance helps while the members are away. */
    @Override
    public Health probe() {
        return new Health(true, Optional.empty());
    }

    @Override
    public HealthReport report() {
        Map<String, Object> details = new TreeMap<>(
                Map.of("mode", "client", "addresses", addresses, "groups", new TreeSet<>(clients.keySet())));
        Optional<String> problem = problem().join();
        problem.ifPresent(text -> details.put("problem", text));
        return new HealthReport(problem.isEmpty() ? "UP" : "DOWN", details);
    }

    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            Shutdown.close(List.copyOf(clients.values()), transport, shutdownTimeout);
        }
    }
}
