// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
@SuppressWarnings("try") // a connection works until it is closed
class BenchServerTest {
    private final BenchGroup group = BenchGroup.of("limit-echo", Path.of("unused"));

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void repliesReachTheLoad(boolean isClosedLoop) throws Exception {
        BenchServer.open(new EchoLimit(), group);
        Load load = isClosedLoop ? Load.closedLoop(16, 128, false) : Load.openLoop(1000, 128);
        long start = System.nanoTime();
        try (BenchConnection _ = BenchServer.connect(group.port(0, 0), load)) {
            while (!load.hasSucceededSince(start)) {
                Thread.onSpinWait();
            }
        }
        Load.Interval result = load.interval();
        assertThat(result.perSecond()).isPositive();
        assertThat(result.failed()).isZero();
    }

    @Test
    void failuresAreCounted() throws Exception {
        CompletableFuture<Void> refused = new CompletableFuture<>();
        BenchServer.open(new Refusing(refused), group);
        Load load = Load.openLoop(1000, 128);
        try (BenchConnection _ = BenchServer.connect(group.port(0, 0), load)) {
            refused.join();
            while (load.interval().failed() == 0) {
                Thread.onSpinWait();
            }
        }
        assertThat(load.interval().perSecond()).isZero();
    }

    @Test
    void theServerReportsTheStateOfItsReplica() throws Exception {
        BenchServer.open(new EchoLimit(), group);
        group.applied().set(7);
        assertThat(BenchServer.status(group.port(0, 0))).isEqualTo(new BenchServer.Status(true, 7));
    }

    @Test
    void theServerReportsWhatItsProcessHasAllocatedSinceTheLastQuestion() throws Exception {
        BenchServer.open(new EchoLimit(), group);
        BenchServer.allocatedBytes(group.port(0, 0));
        byte[] large = new byte[64 << 20];
        assertThat(BenchServer.allocatedBytes(group.port(0, 0))).isGreaterThan(large.length);
        assertThat(BenchServer.allocatedBytes(group.port(0, 0))).isLessThan(large.length);
    }

    private record Refusing(CompletableFuture<Void> refused) implements BenchSystem {
        @Override
        public String settings() {
            return "";
        }

        @Override
        public void start(BenchGroup group) {}

        @Override
        public boolean isLeader() {
            return false;
        }

        @Override
        public CompletableFuture<Long> write(byte[] command) {
            refused.complete(null);
            return CompletableFuture.failedFuture(new IllegalStateException("no leader"));
        }

        @Override
        public CompletableFuture<Long> read() {
            return write(new byte[0]);
        }
    }
}
