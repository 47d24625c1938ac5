// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.transport.netty.internal.thread.EventLoops;
import io.netty.channel.ReflectiveChannelFactory;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Makes name lookups, sockets or file descriptors fail for a while when a connection is lost. */
@ExtendWith(NoLeaks.class)
class OutageTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");

    private static final AtomicInteger FAILURES = new AtomicInteger();
    private static volatile boolean isOutage;

    private Cluster cluster;

    @BeforeEach
    void open() throws IOException {
        cluster = new Cluster(List.of(A, B));
        FAILURES.set(0);
    }

    @AfterEach
    void close() {
        isOutage = false;
        cluster.close();
    }

    /** How the name server fails. */
    enum Answer {
        UNKNOWN,
        NOTHING,
        NULL,
        ANOTHER_MACHINE,
        EXCEPTION,
        ERROR,
        SILENCE;

        @SuppressWarnings("NullAway") // the null element is deliberate
        List<InetSocketAddress> give() throws UnknownHostException {
            return switch (this) {
                case UNKNOWN -> throw new UnknownHostException("thrown by the test");
                case NOTHING -> List.of();
                case NULL -> Arrays.asList((InetSocketAddress) null);
                case ANOTHER_MACHINE -> List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));
                case EXCEPTION -> throw new IllegalStateException("thrown by the test");
                case ERROR -> throw new StackOverflowError("thrown by the test");
                case SILENCE -> {
                    Await.sure("the end of the outage", () -> !isOutage);
                    throw new UnknownHostException("thrown by the test");
                }
            };
        }
    }

    @ParameterizedTest
    @EnumSource
    void aPeerIsConnectedAfterTheNameServerWorksAgain(Answer answer) throws IOException {
        cluster.startAlone(B, OutageTest::quick);
        isOutage = true;
        Map<PeerId, InetSocketAddress> byName = new HashMap<>(cluster.addresses);
        byName.put(B, InetSocketAddress.createUnresolved("b.example.invalid", 1));
        cluster.transports.put(
                A, NettyTransport.bind(quick(NettyOptions.builder(A, byName).build()), _ -> {
                    if (isOutage) {
                        FAILURES.incrementAndGet();
                        return answer.give();
                    }
                    return List.of(cluster.address(B));
                }));
        Await.sure("failures", () -> FAILURES.get() >= (answer == Answer.SILENCE ? 1 : 5));
        isOutage = false;
        cluster.awaitConnected();
    }

    @Test
    void aPeerIsConnectedAfterThereAreFileDescriptorsAgain() throws IOException {
        startWithScarceFiles(A);
        startWithScarceFiles(B);
        cluster.awaitConnected();
        isOutage = true;
        cluster.get(A).close();
        startWithScarceFiles(A);
        Await.sure("sockets that cannot be opened", () -> FAILURES.get() >= 5);
        assertThat(cluster.get(A).isConnected(B)).isFalse();
        isOutage = false;
        cluster.awaitConnected();
    }

    private void startWithScarceFiles(PeerId id) throws IOException {
        EventLoops loops =
                EventLoops.startNio(1, Duration.ZERO, new DefaultThreadFactory("consenso-transport-" + id, true));
        EventLoops scarce = new EventLoops(
                loops.group(),
                new ReflectiveChannelFactory<>(ScarceSocket.class),
                new ReflectiveChannelFactory<>(ScarceListener.class));
        NettyOptions options = quick(NettyOptions.builder(id, cluster.addresses).build());
        cluster.transports.put(id, NettyTransport.bind(options, Resolver.SYSTEM, scarce));
    }

    private static void requireFile() throws IOException {
        if (isOutage) {
            FAILURES.incrementAndGet();
            throw new IOException("Too many open files");
        }
    }

    /** Creates the socket for a connection to a peer. */
    public static final class ScarceSocket extends NioSocketChannel {
        public ScarceSocket() throws IOException {
            requireFile();
        }
    }

    /** The listening socket. It accepts no connections during the outage. */
    public static final class ScarceListener extends NioServerSocketChannel {
        @Override
        protected int doReadMessages(List<Object> accepted) throws Exception {
            requireFile();
            return super.doReadMessages(accepted);
        }
    }

    private static NettyOptions quick(NettyOptions options) {
        return options.toBuilder()
                .reconnect(Duration.ofMillis(1), Duration.ofMillis(10))
                .idleTimeout(Duration.ofMinutes(1))
                .build();
    }
}
