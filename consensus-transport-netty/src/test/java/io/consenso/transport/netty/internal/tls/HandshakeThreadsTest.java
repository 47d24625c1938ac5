// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.transport.netty.Await;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NoLeaks;
import io.consenso.transport.netty.TlsOptions;
import io.consenso.transport.netty.internal.report.RateLimitedLog;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.AlgorithmConstraints;
import java.security.AlgorithmParameters;
import java.security.CryptoPrimitive;
import java.security.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests the order and the limits of handshakes. Their only thread waits until a test lets it begin. */
@ExtendWith(NoLeaks.class)
class HandshakeThreadsTest {
    private final Semaphore mayBegin = new Semaphore(0);
    private final List<Thread> started = new CopyOnWriteArrayList<>();
    private final HandshakeThreads threads = new HandshakeThreads(1, this::newThread);
    private final List<EmbeddedChannel> channels = new ArrayList<>();
    private final CopyOnWriteArrayList<String> computed = new CopyOnWriteArrayList<>();
    private final SSLContext context;
    private final byte[] ofMember;
    private final byte[] ofClient;

    HandshakeThreadsTest(@TempDir Path directory) throws Exception {
        X509Bundle own = TlsSamples.certificate("member:a").buildIssuedBy(TlsSamples.authority("ours"));
        Path file = Files.writeString(directory.resolve("all"), own.getCertificatePEM() + own.getPrivateKeyPEM());
        TlsOptions tls = TlsOptions.mutual(file, file, file);
        NettyOptions member = TlsSamples.ofMember(tls).build();
        context = TlsFiles.read(tls).toContext(member).ssl();
        ofMember = firstMessage(member);
        ofClient = firstMessage(
                NettyOptions.client(List.of("127.0.0.1:1")).tls(tls).build());
    }

    private Thread newThread(Runnable worker) {
        Thread thread = new Thread(
                () -> {
                    mayBegin.acquireUninterruptibly();
                    worker.run();
                },
                "handshakes");
        started.add(thread);
        return thread;
    }

    private static byte[] firstMessage(NettyOptions options) throws IOException {
        EmbeddedChannel channel = new EmbeddedChannel();
        new Tls(options, TlsSamples.source(options), new RateLimitedLog(options.self())).secure(channel, true);
        ByteBuf first = channel.readOutbound();
        byte[] bytes = ByteBufUtil.getBytes(first);
        first.release();
        discard(channel);
        return bytes;
    }

    private static void discard(EmbeddedChannel channel) {
        channel.unsafe().close(channel.newPromise());
        channel.runPendingTasks();
        channel.releaseOutbound();
    }

    @AfterEach
    void close() throws InterruptedException {
        mayBegin.release();
        threads.close();
        for (Thread thread : started) {
            thread.join();
        }
        channels.forEach(HandshakeThreadsTest::discard);
    }

    private EmbeddedChannel connect(String name, byte[] firstMessage) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setAlgorithmConstraints(new Observer(name));
        engine.setSSLParameters(parameters);
        EmbeddedChannel channel = new EmbeddedChannel();
        channels.add(channel);
        threads.secure(channel, engine);
        channel.writeInbound(Unpooled.wrappedBuffer(firstMessage));
        return channel;
    }

    /** Records when, and on which thread, an engine begins to compute with the key of the other side. */
    private final class Observer implements AlgorithmConstraints {
        private final String name;

        Observer(String name) {
            this.name = name;
        }

        @Override
        public boolean permits(Set<CryptoPrimitive> primitives, Key key) {
            computed.addIfAbsent(name + " on " + Thread.currentThread().getName());
            return true;
        }

        @Override
        public boolean permits(Set<CryptoPrimitive> primitives, String algorithm, AlgorithmParameters parameters) {
            return true;
        }

        @Override
        public boolean permits(Set<CryptoPrimitive> primitives, String algorithm, Key key, AlgorithmParameters with) {
            return true;
        }
    }

    @Test
    void aMemberComesBeforeWaitingClientsAndAClosedConnectionCostsNothing() {
        connect("first", ofClient);
        discard(connect("closed", ofClient));
        connect("second", ofClient);
        connect("third", ofClient);
        connect("member", ofMember);

        mayBegin.release();

        Await.sure("all are computed", () -> computed.contains("third on handshakes"));
        assertThat(computed)
                .containsExactly(
                        "first on handshakes", "member on handshakes", "second on handshakes", "third on handshakes");
    }

    @Test
    void tooManyClientsAreTurnedAwayButAMemberIsNot() {
        for (int i = 0; i <= HandshakeThreads.WAITING_MAX; i++) {
            connect("client", ofClient);
        }

        assertThatThrownBy(() -> connect("one more", ofClient)).hasMessage("too many TLS handshakes are waiting");
        assertThat(connect("member", ofMember).isOpen()).isTrue();
        assertThat(channels).filteredOn(channel -> !channel.isOpen()).hasSize(1);
        channels.forEach(HandshakeThreadsTest::discard);
    }

    @Test
    void afterCloseNoHandshakeBegins() {
        threads.close();

        assertThatThrownBy(() -> connect("client", ofClient)).hasMessage("the transport is closed");
        assertThat(started).isEmpty();
    }

    @Test
    void aWaitingHandshakeKeepsOnlySoManyBytes() {
        EmbeddedChannel channel = connect("client", ofClient);
        byte[] more = new byte[HandshakeThreads.HANDSHAKE_BYTES_MAX];

        assertThatThrownBy(() -> channel.writeInbound(Unpooled.wrappedBuffer(more)))
                .hasMessageStartingWith("the TLS handshake is longer than");
        assertThat(channel.isOpen()).isFalse();
    }
}
