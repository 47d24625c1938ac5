// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.PeerId;
import io.consenso.Schema;
import io.consenso.TypedStateMachine;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.tests.fixtures.FreePorts;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
@Timeout(120)
class RemoveConsumerTest {
    static final Schema<String, String, String, String> SCHEMA =
            Schema.of(Codec.UTF8, Codec.UTF8).withQueries(Codec.UTF8).withEvents(Codec.UTF8);

    private final String address;

    RemoveConsumerTest() throws IOException {
        address = "127.0.0.1:" + FreePorts.next();
    }

    static final class Echo extends TypedStateMachine<String, String, String, String> {
        Echo() {
            super(SCHEMA);
        }

        @Override
        protected String apply(String command, CommandContext<String, String> context) {
            context.emit(command);
            return command;
        }

        @Override
        protected String answer(String query) {
            return query;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(InputStream in) {}
    }

    @Test
    void removesAConsumerOnceItIsRetired(@TempDir Path directory) throws Exception {
        NettyOptions options =
                NettyOptions.builder(PeerId.of("a"), "a=" + address).build();
        try (Node node = Node.start(NettyTransport.bind(options), RocksStorage.at(directory))) {
            try (Replica replica = start(node)) {
                CompletableFuture<String> sent = new CompletableFuture<>();
                replica.typed(SCHEMA).consume("outbox", event -> sent.complete(event.value()));
                replica.typed(SCHEMA).propose("first").get();
                assertThat(sent.get()).isEqualTo("first");
                assertThat(run(1, "remove-consumer", "outbox")).contains("outbox runs on a");
            }
            start(node).typed(SCHEMA).propose("second").get();
            assertThat(run(0, "status"))
                    .contains("outbox has waiting events")
                    .containsPattern("Consumer outbox: position \\d+\\.\\d, lag [1-9]");
            assertThat(run(0, "status", "--json")).contains("\"consumers\":[{\"name\":\"outbox\",\"position\":\"");
            assertThat(run(0, "remove-consumer", "outbox")).contains("outbox is removed");
            assertThat(run(1, "remove-consumer", "outbox")).contains("no consumer outbox");
        }
    }

    private static Replica start(Node node) throws IOException {
        return node.replica("g")
                .engine(Raft.engine())
                .stateMachine(new Echo())
                .options(ReplicaOptions.builder()
                        .servesClients(true)
                        .requestTimeout(Duration.ofMinutes(1))
                        .build())
                .start();
    }

    private String run(int expected, String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int exitCode = Consenso.commandLine(
                        Map.of("CONSENSO_AT", address, "CONSENSO_GROUP", "g", "CONSENSO_TIMEOUT", "1m"))
                .setOut(writer)
                .setErr(writer)
                .execute(arguments);
        assertThat(exitCode).as(output.toString()).isEqualTo(expected);
        return output.toString();
    }
}
