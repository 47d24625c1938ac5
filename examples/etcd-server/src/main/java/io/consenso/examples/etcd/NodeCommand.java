// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd;

import io.consenso.ConsensusException;
import io.consenso.Health;
import io.consenso.PeerId;
import io.consenso.Quantities;
import io.consenso.Role;
import io.consenso.Standing;
import io.consenso.autopilot.Autopilot;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.examples.ExampleCommand;
import io.consenso.examples.HostPort;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.Monitoring;
import io.consenso.examples.Parts;
import io.consenso.examples.Protocol;
import io.consenso.examples.etcd.server.Etcd;
import io.consenso.examples.etcd.server.EtcdServer;
import io.consenso.examples.etcd.store.EtcdStore;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaListener;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import io.etcd.jetcd.api.Member;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.logging.ConsoleHandler;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

/** Runs one member until the process is stopped. If its replica halts, the process ends, so that a supervisor notices. */
@NullUnmarked // picocli fills the fields
@Command(
        name = "node",
        description = "Runs one member. It takes these flags of etcd, also as variables such as ETCD_NAME.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class NodeCommand implements Callable<Integer>, ReplicaListener {
    static final String GROUP = "etcd";

    private static final Logger LOG = LoggerFactory.getLogger(NodeCommand.class);
    private static final int RETRY_MILLIS = 100;

    /** The JDK forgets the settings of a logger that nothing refers to. */
    private static final java.util.logging.Logger GRPC_LOG = java.util.logging.Logger.getLogger("io.grpc");

    @Mixin
    final NodeFlags flags = new NodeFlags();

    @Spec
    private CommandSpec command;

    @Unmatched
    private List<String> unknown;

    @Option(names = "--election-timeout", description = "In milliseconds, or as in 1s; 1000 by default.")
    private String electionTimeout = Long.toString(Protocol.ELECTION_TIMEOUT.toMillis());

    @Option(
            names = {"--watch-progress-notify-interval", "--experimental-watch-progress-notify-interval"},
            description = "How often a quiet watcher reports its progress; 10m by default.")
    private Duration progressInterval = Duration.ofMinutes(10);

    @Option(names = "--engine", description = "raft (default) or paxos, the same on all members.")
    private String engine = "raft";

    private final Variables variables;
    private final CompletableFuture<Throwable> halt = new CompletableFuture<>();

    NodeCommand(Variables variables) {
        this.variables = variables;
    }

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        NodeFlags.require(unknown == null, "this server lacks " + unknown + "; node --help lists its flags");
        variables.ignoredBy(command).forEach(name -> LOG.warn("{} has no effect: its flag is given or unknown", name));
        NodeFlags.require(progressInterval.toMillis() >= 100, "--watch-progress-notify-interval must be 100ms or more");
        // A start that fails for its flags must not leave a directory, or a group that waits for this member.
        var factory = Protocol.named(engine).engine(Quantities.parseDuration(electionTimeout, TimeUnit.MILLISECONDS));
        NettyOptions network = flags.network();
        SslContext tls = flags.clientTls();
        flags.requireProtectedClientUrls();
        AutopilotOptions autopilot = flags.autopilot();
        Member member = flags.member();
        Path data = flags.data();
        ExampleCommand.checkUnits(command, data, "--election-timeout");
        flags.wanted(Set.of());
        requireFreePorts();
        shortenLogOfGrpc();
        try (Parts parts = new Parts()) {
            // Polling would take the processor from the threads that serve reads and watches.
            NettyTransport transport = NettyTransport.bind(
                    network.toBuilder().polling(Duration.ZERO).build());
            Node node = parts.add(Node.start(transport, RocksStorage.at(data, flags.storage())));
            Runtime.getRuntime().addShutdownHook(new Thread(parts::close, "stop"));
            LocalProcess.exitWithParent();
            EtcdStore store = new EtcdStore();
            Replica.Builder builder = node.replica(GROUP)
                    .engine(factory)
                    .stateMachine(store)
                    .options(ReplicaOptions.builder().servesClients(true).build())
                    .listener(this);
            for (Url url : flags.metricsUrls()) {
                parts.add(Monitoring.serve(node, url.address()))
                        .probe(
                                "/health",
                                query -> isHealthy(node, query),
                                "{\"health\":\"true\"}",
                                "{\"health\":\"false\"}");
            }
            Replica replica = parts.add(Autopilot.start(builder, () -> flags.wanted(members(node)), autopilot))
                    .replica();
            publish(replica, member);
            EtcdServer server = parts.add(new EtcdServer(replica, store, data, progressInterval));
            for (Url url : flags.clientUrls()) {
                server.listen(transport.newServer(), HostPort.resolved(url.address()), url.isSecure() ? tls : null);
            }
            LOG.info("{}: serves {}, with its data in {}", flags.name, flags.clientUrls(), data);
            throw halted();
        }
    }

    /** kubeadm probes liveness with serializable, which must also pass during a start and without a majority. */
    private static boolean isHealthy(Node node, String query) {
        Stream<Health> all = node.groups().values().stream().map(Replica::health);
        return query.contains("serializable=true") ? all.allMatch(Health::isLive) : all.anyMatch(Health::isReady);
    }

    /** gRPC would print a stack trace whenever a client speaks HTTP/1, or cancels a call that it has not read. */
    private static void shortenLogOfGrpc() {
        ConsoleHandler severe = new ConsoleHandler();
        severe.setFilter(event -> {
            LOG.info("gRPC: {} {}", event.getMessage(), Objects.toString(event.getThrown(), ""));
            return event.getLevel().equals(Level.SEVERE);
        });
        GRPC_LOG.addHandler(severe);
        GRPC_LOG.setUseParentHandlers(false);
    }

    /** Waits until the replica halts. If it is only closed, the JVM is about to end. */
    private IOException halted() throws InterruptedException, ExecutionException {
        return new IOException("halted: " + halt.get().getMessage(), halt.get());
    }

    /** Tries all ports at once. Those for clients stay closed until the member can serve, so that they try another. */
    private void requireFreePorts() throws IOException {
        try (Parts sockets = new Parts()) {
            for (Url url : Stream.of(List.of(flags.peerUrl()), flags.clientUrls(), flags.metricsUrls())
                    .flatMap(List::stream)
                    .toList()) {
                try {
                    sockets.add(new ServerSocket()).bind(HostPort.resolved(url.address()));
                } catch (IOException e) {
                    throw new IOException("cannot listen on " + url + ": " + e.getMessage(), e);
                }
            }
        }
    }

    private static Set<PeerId> members(Node node) {
        Replica replica = node.groups().get(GROUP);
        return replica != null && replica.standing().phase() == Standing.Phase.MEMBER
                ? replica.status().membership().members().keySet()
                : Set.of();
    }

    /** Waits until a command of this member is applied. After that, it shows no state from before its restart. */
    private void publish(Replica replica, Member member) throws IOException, InterruptedException, ExecutionException {
        while (true) {
            try {
                new Etcd(replica).publish(member).get();
                return;
            } catch (ExecutionException e) {
                if (e.getCause() instanceof ConsensusException.Halted) {
                    throw halted();
                }
                LOG.warn(
                        "{}: does not serve yet: {}",
                        flags.name,
                        replica.health().problem().orElse(e.getMessage()));
                Thread.sleep(RETRY_MILLIS);
            }
        }
    }

    @Override
    public void onRole(Role role, long epoch) {
        LOG.info("{}: {} in epoch {}", flags.name, role, epoch);
    }

    @Override
    public void onHalted(Throwable cause) {
        halt.complete(cause);
    }
}
