// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import io.consenso.transport.netty.NettyOptions;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens no socket. {@code StrangersTest} tries the rule with real addresses, in network namespaces. */
class LoopbackRuleTest {
    private static List<NettyOptions.Builder> usesOf(String address) {
        PeerId self = PeerId.of("a");
        return List.of(
                NettyOptions.builder(self, "a=127.0.0.1:1").listen(address),
                NettyOptions.builder(self, "a=127.0.0.1:1, b=" + address),
                NettyOptions.client("127.0.0.1:1, " + address));
    }

    @ParameterizedTest
    @ValueSource(strings = {"192.0.2.1:7", "0.0.0.0:7", "[::]:7", "[2001:db8::1]:7", "[::ffff:192.0.2.1]:7"})
    void otherAddressesNeedACredentialOrInsecure(String address) {
        for (NettyOptions.Builder options : usesOf(address)) {
            NettyOptions open = options.build();

            assertThatThrownBy(() -> LoopbackRule.check(open))
                    .hasMessageContainingAll(
                            "without a secret", "1. ", "consenso secret", "2. ", "CONSENSO_SECRET_FILE");
            assertThatCode(() -> {
                        LoopbackRule.check(open.toBuilder().insecure(true).build());
                        LoopbackRule.check(
                                open.toBuilder().secretFile(Path.of("secret")).build());
                    })
                    .doesNotThrowAnyException();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:7", "127.8.9.1:7", "[::1]:7", "localhost:7"})
    void loopbackNeedsNothing(String address) {
        for (NettyOptions.Builder options : usesOf(address)) {
            assertThatCode(() -> LoopbackRule.check(options.build())).doesNotThrowAnyException();
        }
    }
}
