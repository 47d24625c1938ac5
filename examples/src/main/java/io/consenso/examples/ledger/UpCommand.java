// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.ledger;

import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.examples.LocalCluster;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs three nodes on this machine until Ctrl-C. Each is a separate process. */
@NullUnmarked // picocli fills the fields
@Command(
        name = "up",
        description = "Runs three nodes on this machine; Ctrl-C stops them.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class UpCommand implements Callable<Integer> {
    static final int PORT = 7101;

    private static final List<String> IDS = List.of("a", "b", "c");

    @Option(names = "--engine", defaultValue = "raft", description = "raft (default) or paxos.")
    private String engine;

    @Option(names = "--data", description = "Directory of all data and logs; data/ledger/ENGINE by default.")
    private Path data;

    @Option(
            names = "--port",
            description = "The first node's port, the others take the next ones; " + PORT + " by default.")
    private int port = PORT;

    /** Returns the addresses of the nodes, in the form of {@code --at}. */
    static String addresses(int firstPort) {
        return IDS.stream().map(id -> address(id, firstPort)).collect(Collectors.joining(","));
    }

    private static String address(String id, int firstPort) {
        return "127.0.0.1:" + (firstPort + IDS.indexOf(id));
    }

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        engine = Protocol.named(engine).word();
        data = data == null ? Path.of("data", "ledger", engine) : data;
        int portMax = 65_536 - IDS.size();
        if (port < 1 || port > portMax) {
            throw new IllegalArgumentException("--port must be from 1 to " + portMax + ", but is " + port);
        }
        for (int i = 0; i < IDS.size(); i++) {
            if (!LocalCluster.isFree(port + i)) {
                throw new IOException("port " + (port + i) + " is in use; choose another with --port (and --data)");
            }
        }
        var nodes = new LocalCluster<>(IDS.stream()
                .map(id -> new LocalProcess(
                        id, LocalProcess.java(LedgerCommand.class, arguments(id)), data.resolve(id + ".log")))
                .toList());
        var isStopping = new AtomicBoolean();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(nodes, isStopping), "stop"));
        LocalProcess.exitWithParent();
        nodes.start();
        awaitAnswer(nodes);
        System.out.println("The ledger is running:");
        for (LocalProcess node : nodes.processes()) {
            System.out.println("  node " + node.id() + ", pid " + node.process().pid() + ", log in " + node.log());
            var unused = node.process().onExit().thenRun(() -> {
                if (!isStopping.get()) {
                    System.out.println("Node " + node.id() + " has ended. Start it again:\n  examples/ledger "
                            + String.join(" ", arguments(node.id())));
                }
            });
        }
        printSuggestions();
        new CountDownLatch(1).await();
        return 0;
    }

    private List<String> arguments(String id) {
        String peers =
                IDS.stream().map(peer -> peer + "=" + address(peer, port)).collect(Collectors.joining(","));
        return List.of("node", "--id=" + id, "--peers=" + peers, "--data=" + data.resolve(id), "--engine=" + engine);
    }

    private void awaitAnswer(LocalCluster<LocalProcess> nodes)
            throws IOException, InterruptedException, ExecutionException {
        try (var transport = NettyTransport.client(addresses(port));
                var client = Client.open(
                        transport,
                        LedgerCommand.GROUP,
                        ClientOptions.defaults().withRequestTimeout(Duration.ofMinutes(1)))) {
            var members = client.admin().members();
            while (!members.isDone()) {
                for (LocalProcess node : nodes.processes()) {
                    if (!node.isRunning()) {
                        throw new IOException("node " + node.id() + " did not start; see " + node.log());
                    }
                }
                Thread.sleep(50);
            }
            members.get();
        }
    }

    private void printSuggestions() {
        String at = port == PORT ? "" : " --at " + addresses(port);
        System.out.println("Try in another terminal:");
        Stream.of(
                        "open ann 1000",
                        "open bob 0",
                        "transfer ann bob 250",
                        "standing rent ann bob 10 2s",
                        "statement ann",
                        "feed")
                .forEach(words -> System.out.println("  examples/ledger " + words + at));
        System.out.println("  cli/consenso check --group " + LedgerCommand.GROUP + " --at " + address("a", port));
        System.out.println("Press Ctrl-C to stop it. The data stays in " + data + ".");
    }

    private static void stop(LocalCluster<LocalProcess> nodes, AtomicBoolean isStopping) {
        isStopping.set(true);
        try {
            nodes.stop();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
