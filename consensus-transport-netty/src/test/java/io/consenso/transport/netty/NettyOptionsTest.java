// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.consenso.PeerId;
import io.consenso.transport.netty.internal.thread.CpuQuota;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NettyOptionsTest {
    private static final PeerId A = PeerId.of("a");
    private static final InetSocketAddress HERE = InetSocketAddress.createUnresolved("here", 1);
    private static final NettyOptions DEFAULTS =
            NettyOptions.builder(A, Map.of(A, HERE)).build();

    @Test
    void byDefaultListensOnItsOwnPeerAddress() {
        assertThat(DEFAULTS.listen()).isEqualTo(HERE);
        assertThat(DEFAULTS.cluster()).isEqualTo("default");
        assertThat(DEFAULTS.frameBytesMax()).isEqualTo(33_554_432);
        assertThat(DEFAULTS.outboundBytesMax()).isEqualTo(67_108_864);
    }

    @Test
    void optionsWithTheSameSettingsAreEqual() {
        assertThat(DEFAULTS.toBuilder().build())
                .isEqualTo(DEFAULTS)
                .hasSameHashCodeAs(DEFAULTS)
                .isNotEqualTo(DEFAULTS.toBuilder().threads(2).build());
    }

    @Test
    void eachMethodOfTheBuilderChangesOneSetting() {
        InetSocketAddress there = InetSocketAddress.createUnresolved("there", 2);
        NettyOptions changed = DEFAULTS.toBuilder()
                .cluster("x")
                .acceptsUnknownPeers(false)
                .listen(there)
                .frameBytesMax(10)
                .outboundBytesMax(10_000)
                .handshakeTimeout(Duration.ofSeconds(1))
                .reconnect(Duration.ofSeconds(2), Duration.ofSeconds(3))
                .idleTimeout(Duration.ofSeconds(4))
                .threads(5)
                .polling(Duration.ofNanos(6))
                .build();
        assertThat(changed.cluster()).isEqualTo("x");
        assertThat(changed.acceptsUnknownPeers()).isFalse();
        assertThat(DEFAULTS.acceptsUnknownPeers()).isTrue();
        assertThat(changed.self()).isEqualTo(A);
        assertThat(changed.listen()).isEqualTo(there);
        assertThat(changed.peers()).isEqualTo(Map.of(A, HERE));
        assertThat(changed.frameBytesMax()).isEqualTo(10);
        assertThat(changed.outboundBytesMax()).isEqualTo(10_000);
        assertThat(changed.handshakeTimeout()).isEqualTo(Duration.ofSeconds(1));
        assertThat(changed.reconnectMin()).isEqualTo(Duration.ofSeconds(2));
        assertThat(changed.reconnectMax()).isEqualTo(Duration.ofSeconds(3));
        assertThat(changed.idleTimeout()).isEqualTo(Duration.ofSeconds(4));
        assertThat(changed.threads()).isEqualTo(5);
        assertThat(DEFAULTS.threads()).isEqualTo(1);
        assertThat(changed.polling()).isEqualTo(Duration.ofNanos(6));
        assertThat(DEFAULTS.polling()).isPositive();
        assertThat(NettyOptions.client(List.of("host:1")).build().polling()).isZero();
    }

    @Test
    void invalidSettingsAreRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NettyOptions.builder(A, Map.of()).build());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DEFAULTS.toBuilder().cluster("").build());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DEFAULTS.toBuilder().frameBytesMax(0).build());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DEFAULTS.toBuilder()
                        .outboundBytesMax(DEFAULTS.frameBytesMax())
                        .build());
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        DEFAULTS.toBuilder().handshakeTimeout(Duration.ZERO).build());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DEFAULTS.toBuilder()
                        .reconnect(Duration.ofSeconds(2), Duration.ofSeconds(1))
                        .build());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DEFAULTS.toBuilder().threads(0).build());
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> DEFAULTS.toBuilder().polling(Duration.ofMillis(2)).build());
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> DEFAULTS.toBuilder().polling(Duration.ofNanos(-1)).build());
    }

    @Test
    void aQuotaTurnsPollingOffUnlessItIsSet(@TempDir Path root) throws IOException {
        CpuQuota quota = new CpuQuota(root);
        NettyOptions unset = NettyOptions.builder(PeerId.of("a"), "a=one:1").build();
        assertThat(unset.pollingUnder(quota)).isPositive();
        Path self = Files.createDirectories(root.resolve("proc/self"));
        Files.writeString(self.resolve("mountinfo"), "29 1 0:26 / /cgroup rw - cgroup2 cgroup2 rw\n");
        Files.writeString(self.resolve("cgroup"), "0::/\n");
        Files.writeString(Files.createDirectory(root.resolve("cgroup")).resolve("cpu.max"), "50000 100000\n");
        assertThat(unset.toBuilder().build().pollingUnder(quota)).isEqualTo(Duration.ZERO);
        assertThat(unset.toBuilder().polling(unset.polling()).build().pollingUnder(quota))
                .isEqualTo(unset.polling());
    }
}
