// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

import static io.consenso.transport.netty.internal.tls.TlsSamples.authority;
import static io.consenso.transport.netty.internal.tls.TlsSamples.certificate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import io.consenso.transport.netty.Await;
import io.consenso.transport.netty.Cluster;
import io.consenso.transport.netty.LogCapture;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import io.consenso.transport.netty.NoLeaks;
import io.consenso.transport.netty.Recorder;
import io.consenso.transport.netty.TlsOptions;
import io.consenso.transport.netty.internal.connection.Endpoint;
import io.consenso.transport.netty.internal.connection.HandshakeRules;
import io.consenso.transport.netty.internal.wire.WireFormat;
import io.consenso.transport.netty.proto.Handshake;
import io.consenso.transport.netty.proto.Hello;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.pkitesting.X509Bundle;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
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
        Recorder receiver = new Recorder();
        Recorder sender = new Recorder();
        Bytes large = Bytes.wrap(new byte[3 << 20]);
        cluster.get(to).subscribe("from " + from, receiver);
        cluster.get(from).subscribe("from " + from, sender);
        // If both sides dial, the preferred connection replaces the other one, whose frames are lost.
        for (int connections = 0; connections < 2 && receiver.frames.isEmpty(); connections++) {
            Await.sure("connected", () -> cluster.get(from).isConnected(to));
            sender.disconnects.clear();
            cluster.get(from).send("from " + from, to, Frame.of(large));
            Await.sure("arrives", () -> !receiver.frames.isEmpty() || sender.disconnects.contains(to));
        }
        receiver.awaitFrame(large);
    }

    @Test
    @Tag("slow")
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
    void aMountedSecretIsReadAgainWhenItsLinkIsSwapped() throws Exception {
        X509Bundle next = authority("next");
        Path secret = Files.createDirectories(directory.resolve("secret"));
        issue("secret/..1", "member:a");
        Files.createSymbolicLink(secret.resolve("..data"), Path.of("..1"));
        for (String name : List.of("ca.crt", "tls.crt", "tls.key")) {
            Files.createSymbolicLink(secret.resolve(name), Path.of("..data", name));
        }
        start(A, TlsOptions.in(secret));
        TlsOptions onlyNext = write("b", certificate("member:b").buildIssuedBy(next));
        Files.writeString(onlyNext.trusted(), next.getCertificatePEM());
        start(B, onlyNext);

        TlsOptions renewed = write("secret/..2", certificate("member:a").buildIssuedBy(next));
        Files.writeString(renewed.trusted(), authority.getCertificatePEM() + next.getCertificatePEM());
        Path link = Files.createSymbolicLink(secret.resolve("..data_tmp"), Path.of("..2"));
        Files.move(link, secret.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);

        assertExchange(A, B);
    }

    @Test
    @Tag("process")
    void anExpiredCertificateIsRefusedAndDoesNotStopTheOthers() throws Exception {

        Instant end = Instant.now().plusSeconds(12);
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
        Hello ofA = hello(NettyOptions.builder(A, cluster.addresses), B);

        assertThat(refusal(context(ofC), B, ofA))
                .isEqualTo("the certificate of a lacks the URI consenso:member:a; it has [consenso:member:c]");
    }

    private NettyOptions.Builder ofClient() {
        // The members of the cluster send heartbeats only as often as this timeout needs.
        return NettyOptions.client(List.of(cluster.get(A).address())).idleTimeout(Duration.ofMinutes(1));
    }

    private SSLContext context(TlsOptions files) throws IOException {
        return TlsFiles.read(files)
                .toContext(
                        NettyOptions.client(List.of("127.0.0.1:1")).tls(files).build())
                .ssl();
    }

    private static Hello hello(NettyOptions.Builder from, PeerId to) throws IOException {
        return new HandshakeRules(Endpoint.of(from.build(), Optional.empty())).hello(to.value());
    }

    /** Sends Hello and returns the verdict. A socket of the JDK resumes the last session of its context. */
    private String refusal(SSLContext context, PeerId to, Hello hello) throws IOException {
        ByteBuf bytes = Unpooled.wrappedBuffer(
                WireFormat.magic(),
                WireFormat.message(
                        ByteBufAllocator.DEFAULT,
                        Handshake.newBuilder().setHello(hello).build()));
        try (Socket socket = context.getSocketFactory()
                .createSocket(
                        cluster.address(to).getAddress(), cluster.address(to).getPort())) {
            socket.setSoTimeout(60_000);
            bytes.readBytes(socket.getOutputStream(), bytes.readableBytes());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            assertThat(in.readInt()).isEqualTo(WireFormat.MAGIC);
            assertThat(read(in).hasHello()).isTrue();
            return read(in).getVerdict().getRefusal();
        } finally {
            bytes.release();
        }
    }

    private static Handshake read(DataInputStream in) throws IOException {
        int length = in.readInt();
        in.skipNBytes(Integer.BYTES);
        return Handshake.parseFrom(in.readNBytes(length));
    }

    @Test
    @Tag("process")
    void anExpiredCertificateNeitherResumesASessionNorAdministers() throws Exception {
        NettyTransport member = start(A);
        Instant end = Instant.now().plusSeconds(12);
        start(B, write("b", certificate("member:b", "admin").notAfter(end).buildIssuedBy(authority)));
        SSLContext admin =
                context(write("admin", certificate("admin").notAfter(end).buildIssuedBy(authority)));
        Hello hello = hello(ofClient(), A);
        assertThat(refusal(admin, A, hello)).isEmpty();
        Await.sure("b may administer", () -> member.mayAdminister(B));

        Await.sure("expired", () -> Instant.now().isAfter(end));

        assertThat(refusal(admin, A, hello)).contains("the certificate has expired");
        Await.sure("b may not administer", () -> !member.mayAdminister(B));
        assertExchange(A, B);
    }

    @Test
    @Tag("slow")
    void anAdministratorIsDisconnectedWhenItsAuthorityIsRemoved() throws Exception {
        X509Bundle former = authority("former");
        TlsOptions files = issue("a", "member:a");
        Files.writeString(files.trusted(), authority.getCertificatePEM() + former.getCertificatePEM());
        NettyTransport member = start(A, files);
        PeerId first = PeerId.of("address.1");

        try (NettyTransport admin = client(write("admin", certificate("admin").buildIssuedBy(former)))) {
            Await.sure("connected", () -> admin.isConnected(first));
            Files.writeString(files.trusted(), authority.getCertificatePEM());

            Await.sure("disconnected", () -> !admin.isConnected(first) && member.clients() == 0);
        }
    }

    @Test
    void aMemberAdministersOnlyWithTheUriOfAnAdministrator() throws Exception {
        NettyTransport member = start(A);
        start(B);
        start(C, write("c", certificate("member:c", "admin").buildIssuedBy(authority)));
        cluster.awaitConnected();

        Await.sure("c may administer", () -> member.mayAdminister(C));
        assertThat(member.mayAdminister(B)).isFalse();
    }

    @Test
    @Tag("slow")
    void filesThatDoNotFitLeaveThePreviousOnesInUse() throws Exception {
        start(A);
        Path other = Files.writeString(directory.resolve("key"), authority.getPrivateKeyPEM());
        Files.move(other, directory.resolve("a/tls.key"), StandardCopyOption.ATOMIC_MOVE);
        awaitWarning("a", "tls.key: the key does not belong to the certificate; the previous files stay in use");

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
        return NettyTransport.bind(ofClient().tls(tls).build());
    }

    @ParameterizedTest
    @CsvSource({"admin, true", "member:z, false", "client, false", "anonymous, false"})
    void aClientReachesOnlyTheReceiverForClients(String kind, boolean mayAdminister) throws Exception {
        NettyTransport member = start(A, issue("a", "member:a").withAnonymousClients());
        Recorder ofMembers = new Recorder();
        List<Boolean> rights = new CopyOnWriteArrayList<>();
        member.subscribe("g", ofMembers);
        member.subscribe(REQUESTS, (from, _) -> rights.add(member.mayAdminister(from)));
        TlsOptions own = issue("client", kind);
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
    void aCertificateForAnotherPurposeDoesNotGetIn() throws Exception {
        start(A);

        assertThat(refusal(context(issue("web", "web-server")), A, hello(ofClient(), A)))
                .contains("lacks the URI consenso:client");
        assertThat(refusal(context(write("none", certificate().buildIssuedBy(authority))), A, hello(ofClient(), A)))
                .contains("lacks the URI consenso:client");
    }

    @Test
    void aClientLearnsThatItDoesNotTrustTheMember() throws Exception {
        start(A);
        Path other = Files.writeString(
                directory.resolve("other"), authority("theirs").getCertificatePEM());
        List<String> refusals = new CopyOnWriteArrayList<>();

        try (NettyTransport client = client(TlsOptions.anonymous(other))) {
            client.subscribe(Transport.TO_CLIENT + "g", new Transport.Receiver() {
                @Override
                public void onFrame(PeerId from, Bytes frame) {}

                @Override
                public void onRefusal(PeerId peer, String reason, boolean isLasting) {
                    refusals.add(reason);
                }
            });
            Await.sure("refused", () -> !refusals.isEmpty());
        }

        assertThat(refusals.getFirst()).contains("unable to find valid certification path");
        assertThat(Tls.isRefusal(new SSLException("Received close_notify during handshake")))
                .isFalse();
    }

    @Test
    void aClientNeedsACertificateByDefault() throws Exception {
        start(A);
        try (NettyTransport plain = NettyTransport.client(cluster.get(A).address())) {
            awaitWarning(plain.self().value(), "it requires TLS");
        }
        try (NettyTransport client = client(TlsOptions.anonymous(directory.resolve("a/ca.crt")))) {
            awaitWarning(client.self().value(), "has no certificate from a trusted authority");
        }
    }
}
