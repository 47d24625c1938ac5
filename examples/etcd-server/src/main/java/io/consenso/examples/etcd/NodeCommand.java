// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd;

import io.consenso.ConsensusException;
import io.consenso.Role;
import io.consenso.autopilot.Autopilot;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.autopilot.WantedMembers;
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
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.NullUnmarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs one member until the process is stopped. If its replica halts, the process ends, so that a supervisor notices. */
@NullUnmarked // picocli fills the fields
@Command(
        name = "node",
        description = "Runs one member. It takes these flags of etcd.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class NodeCommand implements Callable<Integer>, ReplicaListener {
    static final String GROUP = "etcd";

    private static final Logger LOG = LoggerFactory.getLogger(NodeCommand.class);
    private static final int RETRY_MILLIS = 100;

    @Mixin
    private final NodeFlags flags = new NodeFlags();

    @Option(names = "--election-timeout", description = "In milliseconds; 1000 by default.")
    private long electionMillis = Protocol.ELECTION_TIMEOUT.toMillis();

    @Option(
            names = {"--watch-progress-notify-interval", "--experimental-watch-progress-notify-interval"},
            description = "How often a quiet watcher reports its progress; 10m by default.")
    private Duration progressInterval = Duration.ofMinutes(10);

    @Option(names = "--engine", description = "raft (default) or paxos, the same on all members.")
    private String engine = "raft";

    private final CompletableFuture<Throwable> halt = new CompletableFuture<>();

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        var factory = Protocol.named(engine).engine(Duration.ofMillis(electionMillis));
        NettyOptions network = flags.network();
        SslContext tls = flags.clientTls();
        WantedMembers wanted = flags.wanted();
        AutopilotOptions autopilot = flags.autopilot();
        flags.clientUrls.forEach(NodeFlags::address);
        NodeFlags.require(progressInterval.toMillis() >= 100, "--watch-progress-notify-interval must be 100ms or more");
        NodeFlags.require(
                flags.metricsUrls.stream().noneMatch(NodeFlags::isSecure), "--listen-metrics-urls needs http");
        try (Parts parts = new Parts()) {
            Node node = parts.add(Node.start(NettyTransport.bind(network), RocksStorage.at(flags.data())));
            Runtime.getRuntime().addShutdownHook(new Thread(parts::close, "stop"));
            LocalProcess.exitWithParent();
            Replica.Builder builder = node.replica(GROUP)
                    .engine(factory)
                    .stateMachine(new EtcdStore())
                    .options(Etcd.options().build())
                    .listener(this);
            for (URI url : flags.metricsUrls) {
                parts.add(Monitoring.serve(node, NodeFlags.address(url)));
            }
            Replica replica =
                    parts.add(Autopilot.start(builder, wanted, autopilot)).replica();
            publish(replica);
            EtcdServer server = parts.add(new EtcdServer(replica, flags.data(), progressInterval));
            for (URI url : flags.clientUrls) {
                server.listen(HostPort.resolved(NodeFlags.address(url)), NodeFlags.isSecure(url) ? tls : null);
            }
            LOG.info("{}: serves {}, with its data in {}", flags.name, flags.clientUrls, flags.data());
            throw new IOException("halted: " + halt.get().getMessage(), halt.get());
        }
    }

    /** Waits until a command of this member is applied. After that, it shows no state from before its restart. */
    private void publish(Replica replica) throws IOException, InterruptedException {
        while (true) {
            try {
                new Etcd(replica).publish(flags.member()).get();
                return;
            } catch (ExecutionException e) {
                if (e.getCause() instanceof ConsensusException.Halted) {
                    throw new IOException("halted: " + e.getCause().getMessage(), e);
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
