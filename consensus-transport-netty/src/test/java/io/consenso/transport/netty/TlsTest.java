// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import io.consenso.transport.netty.proto.Handshake;
import io.consenso.transport.netty.proto.Hello;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which certificates are accepted, what clients may do, and how the files are replaced. */
@ExtendWith(NoLeaks.class)
class TlsTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");
    private static final PeerId C = PeerId.of("c");
    private static final Bytes MARK = Bytes.ofUtf8("mark");
    private static final String REQUESTS = Transport.FROM_CLIENT + "g";

    private final Path directory;
    private final X509Bundle authority = authority("ours");
    private final Cluster cluster = new Cluster(List.of(A, B, C));
    private final LogCapture log = new LogCapture();

    TlsTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
    }

    @AfterEach
    void close() {
        cluster.close();
        log.close();
    }

    private static X509Bundle authority(String name) throws Exception {
        return new CertificateBuilder()
                .subject("CN=" + name)
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    private static CertificateBuilder certificate(String uri) throws Exception {
        return new CertificateBuilder().subject("CN=test").addSanUriName("consenso:" + uri);
    }

    private TlsOptions write(String name, X509Bundle own) throws IOException {
        Path files = Files.createDirectories(directory.resolve(name));
        Files.writeString(files.resolve("ca.crt"), authority.getCertificatePEM());
        Files.writeString(files.resolve("tls.crt"), own.getCertificatePEM());
        Files.writeString(files.resolve("tls.key"), own.getPrivateKeyPEM());
        return TlsOptions.in(files);
    }

    private TlsOptions issue(String name, String uri) throws Exception {
        return write(name, certificate(uri).buildIssuedBy(authority));
    }

    private NettyTransport start(PeerId id, TlsOptions tls) throws IOException {
        return cluster.start(id, options -> options.toBuilder().tls(tls).build());
    }

    private NettyTransport start(PeerId id) throws Exception {
        return start(id, issue(id.value(), "member:" + id));
    }

    private void awaitWarning(String self, String text) {
        Await.until(() -> log.warnings(self).stream().anyMatch(line -> line.contains(text)));
        assertThat(log.warnings(self)).anyMatch(line -> line.contains(text));
    }

    private void assertExchange(PeerId from, PeerId to) {
        Await.sure("connected", () -> cluster.get(from).isConnected(to));
        Recorder recorder = new Recorder();
        Bytes large = Bytes.wrap(new byte[3 << 20]);
        cluster.get(to).subscribe("from " + from, recorder);
        cluster.get(from).send("from " + from, to, Frame.of(large));
        recorder.awaitFrame(large);
    }

    @Test
    void aCertificateOfAnotherAuthorityIsRefusedUntilItIsReplaced() throws Exception {
        start(A, write("a", certificate("member:a").buildIssuedBy(authority("theirs"))));
        start(B);
        start(C);
        awaitWarning("a", "a has no certificate from a trusted authority");
        assertExchange(B, C);
        assertThat(cluster.get(B).isConnected(A)).isFalse();

        issue("a", "member:a");

        assertExchange(A, B);
    }

    @Test
    @Tag("process")
    void anExpiredCertificateIsRefusedAndDoesNotStopTheOthers() throws Exception {

        Instant end = Instant.now().plusSeconds(6);
        start(C, write("c", certificate("member:c").notAfter(end).buildIssuedBy(authority)));
        Await.sure("expired", () -> Instant.now().isAfter(end));
        start(A);
        start(B);

        awaitWarning("a", "the certificate has expired");
        assertExchange(A, B);
        assertThat(cluster.get(A).isConnected(C)).isFalse();
    }

    @Test
    void aMemberCannotUseTheIdOfAnother() throws Exception {
        TlsOptions ofC = issue("c", "member:c");
        assertThatThrownBy(() -> start(A, ofC)).hasMessageContaining("lacks the URI consenso:member:a");

        start(B);
        var context = TlsFiles.read(ofC)
                .toContext(NettyOptions.builder(C, cluster.addresses).tls(ofC).build());
        Hello hello = new HandshakeRules(
                        Endpoint.of(NettyOptions.builder(A, cluster.addresses).build()))
                .hello("b");
        ByteBuf bytes = Unpooled.wrappedBuffer(
                WireFormat.magic(),
                WireFormat.message(
                        ByteBufAllocator.DEFAULT,
                        Handshake.newBuilder().setHello(hello).build()));
        try (Socket socket = context.getSocketFactory()
                .createSocket(
                        cluster.address(B).getAddress(), cluster.address(B).getPort())) {
            bytes.readBytes(socket.getOutputStream(), bytes.readableBytes());
            awaitWarning("b", "the certificate of a lacks the URI consenso:member:a; it has [consenso:member:c]");
        } finally {
            bytes.release();
        }
    }

    @Test
    void filesThatDoNotFitLeaveThePreviousOnesInUse() throws Exception {
        start(A);
        Path other = Files.writeString(directory.resolve("key"), authority.getPrivateKeyPEM());
        Files.move(other, directory.resolve("a/tls.key"), StandardCopyOption.ATOMIC_MOVE);
        awaitWarning("a", "the key does not belong to the certificate; the previous files stay in use");

        start(B);
        assertExchange(A, B);
    }

    @Test
    void bothSidesSayIfOnlyOneUsesTls() throws Exception {
        start(A);
        cluster.start(B, options -> options);
        start(C);

        awaitWarning("b", "the other side uses TLS");
        awaitWarning("c", "the other side does not use TLS");
    }

    private NettyTransport client(TlsOptions tls) throws IOException {
        return NettyTransport.bind(
                NettyOptions.client(List.of(cluster.get(A).address())).tls(tls).build());
    }

    @ParameterizedTest
    @CsvSource({"admin, true", "application, false", "anonymous, false"})
    void aClientReachesOnlyTheReceiverForClients(String kind, boolean mayAdminister) throws Exception {
        NettyTransport member = start(A, issue("a", "member:a").withAnonymousClients());
        Recorder ofMembers = new Recorder();
        List<Boolean> rights = new CopyOnWriteArrayList<>();
        member.subscribe("g", ofMembers);
        member.subscribe(REQUESTS, (from, frame) -> rights.add(member.mayAdminister(from)));
        TlsOptions own = issue(kind, kind);
        PeerId first = PeerId.of("address.1");

        try (NettyTransport client = client(kind.equals("anonymous") ? TlsOptions.anonymous(own.trusted()) : own)) {
            Await.sure("connected", () -> client.isConnected(first));
            client.send("g", first, Frame.of(MARK));
            client.send(REQUESTS, first, Frame.of(MARK));
            Await.sure("the request arrives", () -> !rights.isEmpty());
        }

        assertThat(rights).containsExactly(mayAdminister);
        assertThat(ofMembers.frames).isEmpty();
    }

    @Test
    void aClientNeedsACertificateByDefault() throws Exception {
        start(A);
        try (NettyTransport plain = NettyTransport.client(cluster.get(A).address())) {
            awaitWarning(plain.self().value(), "check that both sides use TLS");
        }
        try (NettyTransport client = client(TlsOptions.anonymous(directory.resolve("a/ca.crt")))) {
            awaitWarning(client.self().value(), "has no certificate from a trusted authority");
        }
    }
}
