// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.tests.fixtures.FailingMemory;
import io.consenso.tests.fixtures.Seeds;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SingleThreadIoEventLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/**
 * Makes two transports run out of memory, or fail to create a thread, at any instruction: once or for a while, while
 * they connect, send, lose their connection, start and close. Afterwards they must connect again and deliver frames.
 * Run more seeds with {@code -Dconsenso.seeds=N}, or one seed with {@code -Dconsenso.seed=S}. A seed determines the
 * actions and the first failure, but the instruction that fails may vary with the timing of the threads.
 */
@ExtendWith(NoLeaks.class)
class FailingMemoryTest {
    static LongStream seeds() {
        long first = Long.getLong("consenso.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("consenso.seeds", Seeds.share(10)));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void connectionsRecover(long seed) throws ReflectiveOperationException {
        // Only Netty knows whether a write that failed has released its buffer. Clocks, monitors and the loop of an
        // event loop need no memory.
        var trial = FailingMemory.load(
                        Trial.class,
                        Channel.class,
                        ChannelHandlerContext.class,
                        SingleThreadIoEventLoop.class,
                        System.class,
                        Object.class)
                .getDeclaredConstructor();
        trial.setAccessible(true);
        ((LongConsumer) trial.newInstance()).accept(seed);
    }

    /** Runs one seed. This class is loaded together with the transport's classes, because they can fail only then. */
    static final class Trial implements LongConsumer {
        private static final PeerId A = PeerId.of("a");
        private static final PeerId B = PeerId.of("b");
        private static final int ROUNDS = 20;

        private long mark;

        @Override
        public void accept(long seed) {
            Random random = new Random(seed);
            Logger all = (Logger) LoggerFactory.getLogger("io");
            all.setLevel(Level.OFF);
            try (Cluster cluster = new Cluster(List.of(A, B))) {
                start(cluster, A);
                start(cluster, B);
                requireWorks(cluster);
                for (int round = 1; round <= ROUNDS; round++) {
                    if (random.nextInt(3) == 0) {
                        restart(cluster, random);
                    } else {
                        send(cluster, random);
                    }
                    requireWorks(cluster);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (OutOfMemoryError e) {
                // JUnit would end all tests.
                throw new AssertionError("thrown at a caller", e);
            } finally {
                all.setLevel(null);
            }
        }

        private static void send(Cluster cluster, Random random) {
            FailingMemory.fail(skipped(random), random.nextBoolean() ? 1 : random.nextInt(300));
            while (!FailingMemory.isOver()) {
                cluster.get(A).send("g", B, Frame.of(Bytes.ofLong(0)));
                cluster.get(B).send("g", A, Frame.of(Bytes.ofLong(0)));
            }
        }

        /** Uses only one failure, because a failed start needs some memory to release its port. */
        private static void restart(Cluster cluster, Random random) throws IOException {
            PeerId one = random.nextBoolean() ? A : B;
            FailingMemory.fail(skipped(random), 1);
            try {
                cluster.get(one).close();
            } catch (OutOfMemoryError _) {
                cluster.get(one).close();
            }
            try {
                start(cluster, one);
            } catch (OutOfMemoryError | BindException _) {
                start(cluster, one);
            }
            Await.sure("the failure", FailingMemory::isOver);
        }

        private static int skipped(Random random) {
            return random.nextInt(random.nextBoolean() ? 30 : 1000);
        }

        private static void start(Cluster cluster, PeerId one) throws IOException {
            cluster.start(
                    one,
                    options -> options.toBuilder()
                            .reconnect(Duration.ofMillis(1), Duration.ofMillis(10))
                            .idleTimeout(Duration.ofMillis(400))
                            .handshakeTimeout(Duration.ofMillis(200))
                            .build());
        }

        private void requireWorks(Cluster cluster) {
            cluster.awaitConnected();
            requireArrives(cluster, A, B);
            requireArrives(cluster, B, A);
        }

        private void requireArrives(Cluster cluster, PeerId from, PeerId to) {
            Recorder recorder = new Recorder();
            cluster.get(to).subscribe("g", recorder);
            Bytes expected = Bytes.ofLong(++mark);
            assertThat(Await.until(() -> {
                        cluster.get(from).send("g", to, Frame.of(expected));
                        return recorder.frames.contains(expected);
                    }))
                    .as("a frame from " + from + " arrives")
                    .isTrue();
            cluster.get(to).unsubscribe("g");
        }
    }
}
