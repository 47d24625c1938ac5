// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.ledger;

import static io.consenso.examples.ledger.KeyedLedger.SCHEMA;
import static io.consenso.tests.processes.cluster.Checks.print;
import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.client.MemberDetails;
import io.consenso.examples.Protocol;
import io.consenso.examples.ledger.Ledger.Open;
import io.consenso.examples.ledger.Ledger.Total;
import io.consenso.examples.ledger.LedgerCommand;
import io.consenso.tests.processes.cluster.Scenario;
import io.consenso.tests.processes.kv.Builds;
import io.consenso.tests.processes.load.Load;
import io.consenso.transport.netty.ClusterSecret;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/**
 * Gives a secret to a ledger of the last release that runs without TLS, with the steps of the manual. Clients with default
 * options open accounts all the time, and repeat nothing themselves. No command may fail.
 */
public final class ClosingScenario implements Scenario {
    private static final int CALLERS = 4;
    private static final int COMMANDS_BETWEEN_STEPS = 200;

    @Override
    public String name() {
        return "upgrade from the last release to a secret, node by node";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        Path released = Path.of(Builds.of(launcher).released()).resolveSibling("ledger");
        Path secret = data.resolve("secret");
        Path key = data.resolve("client.key");
        ClusterSecret.create(secret);
        ClusterSecret.issueClientKey(secret, key);
        try (var nodes = new LedgerNodes(launcher, protocol, data, 1_000)) {
            for (String id : nodes.ids()) {
                nodes.startReleased(id, released);
            }
            nodes.leader();
            try (var load = new Accounts(nodes);
                    var administrator = Remote.open(nodes, options -> options.secretFile(secret))) {
                Load.Clients plain = load.startWith(nodes.client);
                roll(nodes, load, administrator, "--secret-file=" + secret, "--insecure");
                awaitAdvice(nodes, administrator, "it has 0 with members");

                try (var application = Remote.open(nodes, options -> options.secretFile(key))) {
                    load.startWith(application.client());
                    plain.requestStop();
                    plain.awaitStopped();
                    nodes.disconnect();
                    awaitAdvice(nodes, administrator, "it has none now");
                    roll(nodes, load, administrator, "--secret-file=" + secret);
                    load.stop();
                    load.requireTotal(application.client());
                }
            }
            requireRefusal(nodes);
        }
    }

    private static void roll(LedgerNodes nodes, Accounts load, Remote administrator, String... flags) throws Exception {
        for (String id : nodes.ids()) {
            load.awaitMoreCommands();
            nodes.upgrade(id, flags);
            nodes.await(id + " to be ready", () -> {
                load.requireNoFailure();
                return administrator
                        .detailsOf(id)
                        .filter(details -> details.status().health().isReady())
                        .isPresent();
            });
        }
        load.awaitMoreCommands();
    }

    private static void awaitAdvice(LedgerNodes nodes, Remote administrator, String text) throws Exception {
        for (String id : nodes.ids()) {
            nodes.await(
                    id + " to report '" + text + "'",
                    () -> administrator
                            .detailsOf(id)
                            .flatMap(MemberDetails::advice)
                            .orElse("")
                            .contains(text));
        }
    }

    private static void requireRefusal(LedgerNodes nodes) throws IOException, InterruptedException {
        try (var stranger = Remote.open(nodes, options -> options)) {
            stranger.client().typed(SCHEMA).query(new Total()).get();
            throw new AssertionError("a client without a key has got an answer");
        } catch (ExecutionException e) {
            require(String.valueOf(e.getMessage()).contains("requires TLS"), "a client without a key got " + e);
        }
    }

    private record Remote(NettyTransport transport, Client client) implements AutoCloseable {
        static Remote open(LedgerNodes nodes, UnaryOperator<NettyOptions.Builder> credential) throws IOException {
            var options =
                    NettyOptions.client(nodes.ids().stream().map(nodes::address).toList());
            NettyTransport transport =
                    NettyTransport.bind(credential.apply(options).build());
            return new Remote(transport, Client.open(transport, LedgerCommand.GROUP));
        }

        Optional<MemberDetails> detailsOf(String id) throws InterruptedException {
            try {
                return Optional.of(client.admin()
                        .details(PeerId.of(id), Duration.ofMillis(500))
                        .get());
            } catch (ExecutionException _) {
                return Optional.empty();
            }
        }

        @Override
        public void close() {
            try (transport) {
                client.close();
            }
        }
    }

    /** Each command opens an account with one cent. A second execution would be rejected, and a lost one changes the sum. */
    private static final class Accounts extends Load {
        private final AtomicLong sent = new AtomicLong();
        private final AtomicLong opened = new AtomicLong();

        Accounts(LedgerNodes nodes) {
            super(nodes::await);
        }

        Clients startWith(Client client) {
            return start(CALLERS, Duration.ofMillis(5), _ -> _ -> {
                client.typed(SCHEMA)
                        .propose(new Open("account-" + sent.incrementAndGet(), 1))
                        .get();
                opened.incrementAndGet();
            });
        }

        void awaitMoreCommands() throws InterruptedException {
            long wanted = opened.get() + COMMANDS_BETWEEN_STEPS;
            await(wanted + " commands", () -> opened.get() >= wanted);
        }

        void requireTotal(Client client) throws ExecutionException, InterruptedException {
            long total = client.typed(SCHEMA).query(new Total()).get().cents();
            require(total == sent.get(), sent + " accounts with one cent have the sum " + total);
            print("  %d commands, and none has failed", total);
        }
    }
}
