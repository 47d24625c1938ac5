// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.ledger;

import io.consenso.Addresses;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.Quantities;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.autopilot.Autopilot;
import io.consenso.examples.ArchiveFlags;
import io.consenso.examples.AutopilotFlags;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.Monitoring;
import io.consenso.examples.Parts;
import io.consenso.examples.Protocol;
import io.consenso.examples.SecurityFlags;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaListener;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullUnmarked;
import org.slf4j.Logger;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs one node until the process is stopped. If its replica halts, the process ends, so that a supervisor notices. */
@NullUnmarked // picocli fills the fields
@Command(name = "node", description = "Runs one node.", mixinStandardHelpOptions = true, sortOptions = false)
final class NodeCommand implements Callable<Integer>, ReplicaListener {
    private static final Logger LOG = ForeignText.logger(NodeCommand.class);

    @Option(names = "--id", required = true, description = "This node's name, one of those in --peers.")
    private PeerId id;

    @Option(names = "--peers", required = true, description = "All nodes: a=host:port,b=host:port,c=host:port.")
    private String peers;

    @Mixin
    private final AutopilotFlags autopilot = new AutopilotFlags();

    @Mixin
    private final ArchiveFlags archive = new ArchiveFlags();

    @Option(names = "--data", required = true, description = "Directory of the log, the snapshots and the accounts.")
    private Path data;

    @Option(names = "--listen", description = "Where to listen; its address in --peers unless given.")
    private InetSocketAddress listen;

    @Option(names = "--engine", defaultValue = "raft", description = "raft (default) or paxos, the same on all nodes.")
    private String engine;

    @Option(names = "--election-timeout-ms", description = "In milliseconds, or as in 1s; 1000 by default.")
    private String electionTimeout = "1000";

    @Option(names = "--http", description = "Where to serve /metrics, /live and /ready.")
    private InetSocketAddress http;

    @Mixin
    private final SecurityFlags security = new SecurityFlags();

    @Option(names = "--join", description = "Wait until a group adds this node. --peers names only this node.")
    private boolean join;

    @Option(names = "--snapshot-entries", description = "Take a snapshot after so many log entries.")
    private long snapshotEntries = ReplicaOptions.defaults().snapshotEntries();

    @Option(names = "--trailing-entries", description = "Number of log entries to keep below a snapshot.")
    private Long trailingEntries;

    @Option(names = "--supported-version", description = "2 by default. 1 refuses keys, and allows a rollback.")
    private int supportedVersion = KeyedLedger.VERSION;

    private final CompletableFuture<Throwable> halt = new CompletableFuture<>();

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        var factory = Protocol.named(engine).engine(Quantities.parseDuration(electionTimeout, TimeUnit.MILLISECONDS));
        ReplicaOptions options = options();
        NettyOptions plain = network();
        Optional<AutopilotFlags.Settings> piloted = autopilot.settings(plain);
        NettyOptions network = piloted.map(each -> each.network(plain)).orElse(plain);
        KeyedLedger ledger = new KeyedLedger();
        try (Parts parts = new Parts()) {
            Node node = parts.add(open(network));
            Runtime.getRuntime().addShutdownHook(new Thread(parts::close, "stop"));
            LocalProcess.exitWithParent();
            Replica.Builder replica = node.replica(LedgerCommand.GROUP)
                    .engine(factory)
                    .stateMachine(ledger)
                    .options(options)
                    .listener(this);
            if (piloted.isPresent()) {
                Autopilot started = piloted.get().start(replica);
                serveHttp(node, parts);
                // It closes first, so that the node serves while it waits for its removal.
                parts.add(started);
            } else {
                (join ? replica.join() : replica).start();
                serveHttp(node, parts);
            }
            LOG.info("{}: started, with its data in {}", id, data);
            throw new IOException("halted: " + halt.get().getMessage(), halt.get());
        }
    }

    /** Listens only when the storage is open, so that no peer waits for a handshake while the JVM is busy with that. */
    private Node open(NettyOptions network) throws IOException {
        Storage storage = RocksStorage.at(data).open(id);
        try {
            return Node.start(NettyTransport.bind(network), _ -> storage);
        } catch (IOException | RuntimeException e) {
            storage.close();
            throw e;
        }
    }

    private void serveHttp(Node node, Parts parts) throws IOException {
        if (http != null) {
            parts.add(Monitoring.serve(node, http));
        }
    }

    private NettyOptions network() {
        // Only --members can have stand-bys. The builder for a text would leave them out instead of refusing them.
        NettyOptions.Builder network = NettyOptions.builder(id, Addresses.parsePeers(peers));
        if (listen != null) {
            network.listen(listen);
        }
        return security.apply(network).build();
    }

    private ReplicaOptions options() {
        if (supportedVersion < 1 || supportedVersion > KeyedLedger.VERSION) {
            throw new IllegalArgumentException("--supported-version must be from 1 to " + KeyedLedger.VERSION);
        }
        ReplicaOptions defaults = ReplicaOptions.defaults();
        ReplicaOptions.Builder options = archive.options().toBuilder();
        if (trailingEntries != null) {
            options.trailingEntries(trailingEntries);
        }
        return options.servesClients(true)
                .version(supportedVersion)
                .snapshotEvery(snapshotEntries, defaults.snapshotBytes(), defaults.snapshotInterval())
                .build();
    }

    @Override
    public void onRole(Role role, long epoch) {
        LOG.info("{}: {} in epoch {}", id, role, epoch);
    }

    @Override
    public void onSnapshot(SnapshotMeta snapshot, boolean installed) {
        LOG.info("{}: snapshot {} at index {}", id, installed ? "installed" : "taken", snapshot.index());
    }

    @Override
    public void onHalted(Throwable cause) {
        halt.complete(cause);
    }
}
