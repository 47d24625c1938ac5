// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.Addresses;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Words;
import io.consenso.cli.Arguments;
import io.consenso.examples.ArchiveFlags;
import io.consenso.examples.AutopilotFlags;
import io.consenso.examples.ExampleCommand;
import io.consenso.examples.HostPort;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
import io.consenso.examples.SecurityFlags;
import io.consenso.examples.kv.internal.store.KvCommand;
import io.consenso.runtime.NodeOptions;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.transport.netty.NettyOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs one node until the process is stopped. */
@NullUnmarked // picocli fills the fields
@Command(
        name = "node",
        description = "Runs one node of a cluster.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class NodeCommand implements Callable<Integer> {
    @Option(names = "--id", required = true, description = "This node's name, one of those in --peers.")
    private String id;

    @Option(names = "--peers", required = true, description = "All nodes: a=host:port,b=host:port,c=host:port.")
    private String peers;

    @Mixin
    private final AutopilotFlags autopilot = new AutopilotFlags();

    @Mixin
    private final ArchiveFlags archive = new ArchiveFlags();

    @Mixin
    private final PartitionFlags partitions = new PartitionFlags();

    @Option(
            names = "--listen",
            description = "Where to listen for the other nodes; its address in --peers unless given.")
    private InetSocketAddress listen;

    @Mixin
    private final RespFlags resp = new RespFlags();

    @Option(names = "--data", required = true, description = "Directory of the log and the snapshots.")
    private Path data;

    @Option(names = "--engine", defaultValue = "raft", description = "raft (default) or paxos, the same on all nodes.")
    private String engine;

    @Option(
            names = "--election-timeout-ms",
            defaultValue = "1000",
            description = "In milliseconds, or as in 1s; 1000 by default.")
    private Duration electionTimeout;

    @Option(names = "--reads", defaultValue = "linearizable", description = "linearizable (default) or local.")
    private String reads;

    @Option(names = "--snapshot-entries", description = "Take a snapshot after so many log entries.")
    private Long snapshotEntries;

    @Option(
            names = "--snapshot-bytes",
            converter = Arguments.Size.class,
            description = "Take a snapshot after so many bytes of log, as in 128MiB.")
    private Long snapshotBytes;

    @Option(names = "--trailing-entries", description = "Number of log entries to keep below a snapshot.")
    private Long trailingEntries;

    @Option(names = "--compress-snapshots", description = "Compress the state in snapshots.")
    private boolean compressSnapshots;

    @Option(
            names = "--library-version",
            description = "Accept no newer formats than this version, so that the nodes can return to an older build.")
    private Integer libraryVersion;

    @Option(names = "--supported-version", description = "The newest version of commands to accept. ")
    private Integer supportedVersion;

    @Option(
            names = "--no-fsync",
            description = "Do not wait for the disk. A power failure can then lose acknowledged writes.")
    private boolean noFsync;

    @Option(
            names = "--form-without",
            description = "Form a new cluster without these nodes: b,c. All other nodes need the same option.")
    private List<String> formWithout = List.of();

    @Option(
            names = "--witnesses",
            description =
                    "These nodes vote but store no data: b,c. All nodes need the same option, with --join only its own.")
    private List<String> witnesses = List.of();

    @Option(
            names = "--join",
            description = "Join an existing cluster; 'consenso add' adds this node. --peers names only this node.")
    private boolean join;

    @Mixin
    private final SecurityFlags security = new SecurityFlags();

    @Option(names = "--http", description = "Where to serve /metrics, /live and /ready.")
    private InetSocketAddress http;

    @Option(
            names = "--free-bytes-min",
            converter = Arguments.Size.class,
            description = "Refuse writes while the disk has less free space.")
    private Long freeBytesMin;

    @Option(
            names = "--maxmemory",
            converter = Arguments.Size.class,
            description = "Refuse writes while the store is larger, as in 500MiB; 0 for no limit. "
                    + "About half of the heap by default.")
    private Long maxMemory;

    @Option(
            names = "--memory",
            converter = Arguments.Size.class,
            description = "The budget of all queues of the node, as in 64MiB. A share of the heap by default.")
    private Long memoryBytes;

    @Option(
            names = "--connections",
            description = "The most connections; Redis clients get half. Below the limit of open files by default.")
    private Integer connections;

    @Option(names = "--switched", hidden = true, description = "Lets 'up' cut the node off through standard input.")
    private boolean isSwitched;

    @Spec
    private CommandSpec command;

    @Override
    public Integer call() throws IOException, InterruptedException {
        KvNode.Settings settings = settings();
        ExampleCommand.checkUnits(command, data, "--drain-timeout", "--move-from-silent-node-after");
        KvNode node = KvNode.start(settings);
        Runtime.getRuntime().addShutdownHook(new Thread(node::shutDown, "stop"));
        LocalProcess.exitWithParent();
        System.out.println("node " + id + " serves clients on " + HostPort.show(resp.address()) + ", data in " + data);
        new CountDownLatch(1).await();
        return 0;
    }

    KvNode.Settings settings() throws IOException {
        NettyOptions.Builder network = security.apply(KvNode.network(id, peers));
        if (listen != null) {
            network.listen(listen);
        }
        RocksOptions.Builder storage = KvNode.storage().fsync(!noFsync);
        if (freeBytesMin != null) {
            storage.freeBytesMin(freeBytesMin);
        }
        NettyOptions plain = network.build();
        Optional<AutopilotFlags.Settings> piloted = autopilot.settings(plain);
        Optional<PartitionFlags.Settings> partitioned = partitions.settings(plain, resp.address(), replicaOptions());
        if (partitioned.isPresent() && autopilot.listsStandby()) {
            throw new IllegalArgumentException("--partitions cannot have stand-bys; use --archive for a second site");
        }
        return new KvNode.Settings(
                piloted.map(each -> each.network(plain)).orElse(plain),
                resp.address(),
                resp.passwords(),
                Optional.ofNullable(http),
                data,
                Protocol.named(engine).engine(electionTimeout),
                readMode(),
                replicaOptions(),
                storage.build(),
                ids(formWithout),
                ids(witnesses),
                join,
                isSwitched,
                nodeOptions(),
                maxMemory == null ? OptionalLong.empty() : OptionalLong.of(maxMemory),
                piloted,
                partitioned);
    }

    private NodeOptions nodeOptions() {
        NodeOptions.Builder limits = NodeOptions.builder();
        if (memoryBytes != null) {
            limits.memoryBytesMax(memoryBytes);
        }
        if (connections != null) {
            limits.connectionsMax(connections);
        }
        return limits.build();
    }

    private static List<String> ids(List<String> lists) {
        return lists.stream()
                .flatMap(list -> Addresses.parseIds(list).stream())
                .map(PeerId::value)
                .toList();
    }

    private ReadMode readMode() {
        return Words.keyword("--reads", reads, List.of("linearizable", "local")).equals("local")
                ? ReadMode.LOCAL
                : ReadMode.LINEARIZABLE;
    }

    private ReplicaOptions replicaOptions() {
        ReplicaOptions defaults = ReplicaOptions.defaults();
        ReplicaOptions.Builder options = archive.options().toBuilder();
        if (trailingEntries != null) {
            options.trailingEntries(trailingEntries);
        }
        return options.snapshotEvery(
                        snapshotEntries == null ? defaults.snapshotEntries() : snapshotEntries,
                        snapshotBytes == null ? defaults.snapshotBytes() : snapshotBytes,
                        defaults.snapshotInterval())
                .version(supportedVersion == null ? KvCommand.VERSION : supportedVersion)
                .libraryVersion(libraryVersion == null ? defaults.libraryVersion() : libraryVersion)
                .compressSnapshots(compressSnapshots)
                .servesClients(true)
                .commandBytesMax(KvCommand.COMMAND_BYTES_MAX)
                .build();
    }
}
