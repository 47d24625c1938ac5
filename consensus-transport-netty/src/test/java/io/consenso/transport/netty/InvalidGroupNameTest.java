// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests remote clients of groups that cannot exist. */
class InvalidGroupNameTest {
    private static final PeerId A = PeerId.of("a");
    private static final Duration LONG = Duration.ofHours(1);

    static Stream<Arguments> names() {
        return Stream.of(
                Arguments.of("", "1 to 128 characters"),
                Arguments.of("x".repeat(129), "1 to 128 characters"),
                Arguments.of("x".repeat(5_000), "1 to 128 characters"),
                Arguments.of("a\ud83d", "valid Unicode"),
                Arguments.of("client/a", "reserved"),
                Arguments.of("reply/a", "reserved"));
    }

    @ParameterizedTest(name = "{index}: {1}")
    @MethodSource("names")
    void callsFailLongBeforeTheirDeadline(String name, String cause) throws Exception {
        try (Cluster cluster = new Cluster(List.of(A));
                NettyTransport transport = NettyTransport.client(
                        cluster.start(A, options -> options).address());
                Client client =
                        Client.open(transport, name, new ClientOptions(LONG, LONG.multipliedBy(4), 10, 1 << 20))) {
            for (CompletableFuture<?> call : List.of(
                    client.propose(Bytes.EMPTY),
                    client.query(Bytes.EMPTY),
                    client.admin().status())) {
                assertThat(call)
                        .failsWithin(Duration.ofSeconds(20))
                        .withThrowableOfType(ExecutionException.class)
                        .withCauseInstanceOf(ConsensusException.NotLeader.class)
                        .withMessageContaining(cause);
            }
        }
    }
}
