// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.lock;

import io.consenso.PeerId;
import io.consenso.cli.Arguments;
import io.consenso.examples.ExampleCommand;
import io.consenso.examples.HostPort;
import io.consenso.examples.LocalCluster;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
import io.consenso.examples.SecurityFlags;
import io.consenso.examples.internal.LaunchedNode;
import io.consenso.examples.internal.Launcher;
import io.consenso.transport.netty.NettyOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command line of the lock service. */
@NullUnmarked // picocli fills the parameters
@Command(
        name = "lock-service",
        description = "Three processes take turns to write to a file. A lock with fencing tokens protects it.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "(up | demo)",
        footer = "  demo  Kills, pauses and disconnects holders; PASS if the file never had two writers.")
public final class LockService {
    /** The name of the guarded file in the data directory. */
    public static final String FILE = "file";

    private static final List<String> NODES = List.of("a", "b", "c");

    private LockService() {}

    /** Runs the command line. */
    public static void main(String[] args) {
        CommandLine line = ExampleCommand.of(new LockService(), TimeUnit.MILLISECONDS);
        if (args.length == 0) {
            line.usage(System.err);
            System.exit(CommandLine.ExitCode.USAGE);
        }
        System.exit(Arguments.execute(line, args));
    }

    @Command(description = "Runs three processes and prints which one writes, until Ctrl-C.")
    int up(
            @Option(names = "--engine", defaultValue = "raft", description = "raft (default) or paxos.") String engine,
            @Option(
                            names = "--turn-ms",
                            defaultValue = "2000",
                            description =
                                    "How long a process keeps the lock, in milliseconds or as in 1s; 2000 by default.")
                    Duration turn)
            throws IOException, InterruptedException {
        Protocol protocol = Protocol.named(engine);
        Path data = Files.createTempDirectory("consenso-lock");
        Map<String, InetSocketAddress> peers = new LinkedHashMap<>();
        for (int port : LocalCluster.freePorts(NODES.size())) {
            peers.put(NODES.get(peers.size()), InetSocketAddress.createUnresolved("127.0.0.1", port));
        }
        Launcher<LaunchedNode> launcher = Launcher.in(data);
        for (var peer : peers.entrySet()) {
            launcher.start(launched(peer.getKey(), peers, peer.getValue(), data, protocol, turn));
        }
        launcher.nodes().forEach(node -> System.out.println("  " + node.describe()));
        System.out.println(
                "The file is " + data.resolve(FILE) + ". Kill or stop any process. Press Ctrl-C to stop all.");
        show(launcher, new GuardedFile(data.resolve(FILE)));
        return CommandLine.ExitCode.SOFTWARE;
    }

    /**
     * Returns a node of the lock service as a process of its own.
     *
     * @param peers the addresses under which this node reaches all nodes
     * @param listen the address where this node listens
     * @param data the directory of all nodes; it also holds their logs and the guarded file
     * @param turn how long the node keeps the lock each time
     */
    public static LocalProcess process(
            String id,
            Map<String, InetSocketAddress> peers,
            InetSocketAddress listen,
            Path data,
            Protocol protocol,
            Duration turn) {
        return launched(id, peers, listen, data, protocol, turn);
    }

    private static LaunchedNode launched(
            String id,
            Map<String, InetSocketAddress> peers,
            InetSocketAddress listen,
            Path data,
            Protocol protocol,
            Duration turn) {
        List<String> arguments = List.of(
                "node",
                "--id=" + id,
                "--peers=" + HostPort.showPeers(peers),
                "--listen=" + HostPort.show(listen),
                "--data=" + data,
                "--engine=" + protocol.word(),
                "--turn-ms=" + turn.toMillis());
        return new LaunchedNode("lock-service", LockService.class, id, arguments, data);
    }

    private static void show(Launcher<?> launcher, GuardedFile file) throws IOException, InterruptedException {
        long shown = 0;
        while (launcher.nodes().stream().anyMatch(LocalProcess::isRunning)) {
            launcher.reportEnds();
            long last = shown;
            Optional<GuardedFile.Line> next =
                    file.lines().stream().filter(line -> line.token() > last).findFirst();
            if (next.isPresent()) {
                shown = next.get().token();
                System.out.println(next.get().writer() + " writes with token " + shown);
            }
            TimeUnit.MILLISECONDS.sleep(20);
        }
        launcher.reportEnds();
    }

    /**
     * Runs one node. A peer without a host is on this machine. With {@code --file}, {@code --data} is the directory of
     * this node; otherwise it contains the directories of all nodes and the file.
     */
    @Command(description = "Runs one node.", hidden = true)
    int node(
            @Option(names = "--id", required = true) String id,
            @Option(names = "--peers", required = true) String peers,
            @Option(names = "--listen") InetSocketAddress listen,
            @Option(names = "--data", required = true) Path data,
            @Option(names = "--file") Path file,
            @Option(names = "--engine", required = true) String engine,
            @Option(names = "--lease-ms", defaultValue = "2000") Duration lease,
            @Option(names = "--turn-ms", required = true) Duration turn,
            @Option(names = "--parent") Long parent,
            @Mixin SecurityFlags security)
            throws IOException, InterruptedException {
        LocalProcess.exitWithParent();
        if (parent != null) {
            exitWith(parent);
        }
        Map<PeerId, InetSocketAddress> addresses = new LinkedHashMap<>();
        HostPort.parsePeers(peers.replaceAll("=\\s*(\\d+)\\s*(?=,|$)", "=127.0.0.1:$1"))
                .forEach((peer, address) -> addresses.put(PeerId.of(peer), address));
        InetSocketAddress own = addresses.get(PeerId.of(id));
        if (own == null) {
            throw new IllegalArgumentException("--id " + id + " is not among --peers");
        }
        NettyOptions.Builder network =
                NettyOptions.builder(PeerId.of(id), addresses).listen(listen == null ? own : listen);
        new LockNode(new LockNode.Settings(
                        security.apply(network).build(),
                        file == null ? data.resolve(id) : data,
                        file == null ? data.resolve(FILE) : file,
                        Protocol.named(engine).engine(Protocol.ELECTION_TIMEOUT),
                        lease,
                        turn))
                .run();
        return CommandLine.ExitCode.OK;
    }

    private static void exitWith(long pid) {
        var _ = ProcessHandle.of(pid)
                .map(ProcessHandle::onExit)
                .orElseGet(() -> CompletableFuture.completedFuture(null))
                .thenRun(() -> System.exit(1));
    }
}
