// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.ledger;

import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.examples.Protocol;
import io.consenso.examples.internal.LaunchedNode;
import io.consenso.examples.internal.Launcher;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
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
    private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(1);

    /** The launcher decides when to give up, so the request must outlast a slow start. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofDays(1);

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
        Launcher<LaunchedNode> launcher = Launcher.in(data);
        for (int i = 0; i < IDS.size(); i++) {
            Launcher.requireFree(port + i);
        }
        for (String id : IDS) {
            launcher.start(new LaunchedNode("ledger", LedgerCommand.class, id, arguments(id), data));
        }
        awaitAnswer(launcher);
        System.out.println("The ledger is running:");
        launcher.nodes().forEach(node -> System.out.println("  " + node.describe()));
        printSuggestions();
        launcher.watch();
        return 0;
    }

    private List<String> arguments(String id) {
        String peers =
                IDS.stream().map(peer -> peer + "=" + address(peer, port)).collect(Collectors.joining(","));
        return List.of("node", "--id=" + id, "--peers=" + peers, "--data=" + data.resolve(id), "--engine=" + engine);
    }

    private void awaitAnswer(Launcher<?> launcher) throws IOException, InterruptedException, ExecutionException {
        try (var transport = NettyTransport.client(addresses(port));
                var client = Client.open(
                        transport, LedgerCommand.GROUP, ClientOptions.defaults().withRequestTimeout(REQUEST_TIMEOUT))) {
            var members = client.admin().members();
            launcher.await("answer", ANSWER_TIMEOUT, () -> Optional.of(members).filter(Future::isDone))
                    .get();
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
}
