// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests who gets in with a secret, how it is replaced, and how a running cluster turns it on. */
@ExtendWith(NoLeaks.class)
class SecretTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");
    private static final PeerId C = PeerId.of("c");
    private static final PeerId FIRST = PeerId.of("address.1");

    private final Path directory;
    private final Path secret;
    private final Path other;
    private final Cluster cluster = new Cluster(List.of(A, B, C));
    private final LogCapture log = new LogCapture();
    private final List<NettyTransport> clients = new ArrayList<>();

    SecretTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        secret = directory.resolve("secret");
        other = directory.resolve("other");
        ClusterSecret.create(secret);
        ClusterSecret.create(other);
    }

    @AfterEach
    void close() {
        clients.forEach(NettyTransport::close);
        cluster.close();
        log.close();
    }

    private NettyTransport start(PeerId id, Path file, boolean insecure) throws IOException {
        return cluster.start(
                id,
                options ->
                        options.toBuilder().secretFile(file).insecure(insecure).build());
    }

    private Path keyOf(Path secrets) throws IOException {
        Path key = Files.createTempDirectory(directory, "client").resolve("key");
        ClusterSecret.issueClientKey(secrets, key);
        return key;
    }

    private NettyOptions.Builder ofClient() {
        return NettyOptions.client(cluster.get(A).address()).idleTimeout(Duration.ofMinutes(1));
    }

    private NettyTransport client(NettyOptions.Builder options) throws IOException {
        clients.add(NettyTransport.bind(options.build()));
        return clients.getLast();
    }

    /** Returns the id under which member a knows the client. */
    private PeerId idAtMember(NettyTransport client) {
        List<PeerId> senders = new CopyOnWriteArrayList<>();
        cluster.get(A).subscribe(Transport.FROM_CLIENT + "g", (from, _) -> senders.add(from));
        Await.sure("connected", () -> client.isConnected(FIRST));
        client.send(Transport.FROM_CLIENT + "g", FIRST, Frame.of(Bytes.EMPTY));
        Await.sure("the request arrives", () -> !senders.isEmpty());
        cluster.get(A).unsubscribe(Transport.FROM_CLIENT + "g");
        return senders.getFirst();
    }

    private static String lastingRefusal(NettyTransport client) {
        List<String> refusals = new CopyOnWriteArrayList<>();
        client.subscribe(Transport.TO_CLIENT + "g", new Transport.Receiver() {
            @Override
            public void onFrame(PeerId from, Bytes frame) {}

            @Override
            public void onRefusal(PeerId peer, String reason, boolean isLasting) {
                if (isLasting) {
                    refusals.add(reason);
                }
            }
        });
        Await.sure("refused", () -> !refusals.isEmpty());
        return refusals.getFirst();
    }

    private void awaitAdvice(PeerId id, String text) {
        Await.until(() -> cluster.get(id).advice().toString().contains(text));
        assertThat(cluster.get(id).advice()).singleElement().asString().contains(text);
    }

    @Test
    void onlyMembersWithTheSameSecretConnect() throws IOException {
        start(A, secret, false);
        start(B, secret, false);
        start(C, other, false);

        Await.sure("connected", () -> cluster.get(A).isConnected(B));
        Await.sure("warned", () -> log.warnings("a").toString().contains("another secret"));
        assertThat(cluster.get(C).isConnected(A) || cluster.get(C).isConnected(B))
                .isFalse();
        assertThat(cluster.get(A).advice()).isEmpty();
    }

    @Test
    @Tag("process")
    void aDamagedFileShowsInTheAdviceUntilItIsCorrected() throws IOException {
        start(A, secret, false);
        String intact = Files.readString(secret);

        Files.writeString(secret, intact.strip() + Files.readString(other));
        awaitAdvice(A, "line 1 is damaged");
        Files.writeString(secret, intact);

        Await.sure("no advice", () -> cluster.get(A).advice().isEmpty());
    }

    @Test
    void theSecretAdministersAndAClientKeyDoesNot() throws IOException {
        NettyTransport member = start(A, secret, false);

        PeerId administrator = idAtMember(client(ofClient().secretFile(secret)));
        PeerId application = idAtMember(client(ofClient().secretFile(keyOf(secret))));

        assertThat(member.isAdministrator(administrator) && member.mayAdminister(administrator))
                .isTrue();
        assertThat(member.isAdministrator(application) || member.mayAdminister(application))
                .isFalse();
    }

    @Test
    void otherClientsLearnWhyTheyAreRefused() throws IOException {
        start(A, secret, false);
        Path trustsUs =
                Files.writeString(directory.resolve("both"), Files.readString(other) + Files.readString(secret));

        assertThat(lastingRefusal(client(ofClient()))).contains("requires TLS", "the secret of the cluster");
        assertThat(lastingRefusal(client(ofClient().secretFile(keyOf(other))))).contains("another secret");
        assertThat(lastingRefusal(client(ofClient().secretFile(trustsUs)))).contains("another secret");
        assertThat(cluster.get(A).clients()).isZero();
    }

    @Test
    @Tag("process")
    void aSecretIsReplacedNodeByNodeAndThenLocksOutItsHolders() throws IOException {
        String old = Files.readString(secret);
        String next = Files.readString(other);
        for (PeerId id : List.of(A, B, C)) {
            start(id, Files.writeString(directory.resolve(id.value()), old), false);
        }
        cluster.awaitConnected();
        NettyTransport withOldKey = client(ofClient().secretFile(keyOf(secret)));
        idAtMember(withOldKey);

        for (String step : List.of(old + next, next + old, next)) {
            for (PeerId id : List.of(A, B, C)) {
                Path written = Files.writeString(directory.resolve("written"), step);
                Files.move(written, directory.resolve(id.value()), StandardCopyOption.ATOMIC_MOVE);
                // Only a restart makes new connections in the first two steps.
                if (id.equals(B)) {
                    cluster.get(B).close();
                    start(B, directory.resolve("b"), false);
                } else {
                    Await.holds(Duration.ofMillis(1_200), () -> true);
                }
                cluster.awaitConnected();
            }
        }

        Await.sure("the old key is disconnected", () -> cluster.get(A).clients() == 0);
        idAtMember(client(ofClient().secretFile(keyOf(other))));
        cluster.awaitConnected();
        Await.sure("c administers with the new secret", () -> cluster.get(A).isAdministrator(C));
    }

    @Test
    @Tag("slow")
    void aRunningClusterTurnsTheSecretOnNodeByNode() throws IOException {
        cluster.connect(options -> options, A, B, C);
        NettyTransport plain = client(ofClient());
        assertThat(cluster.get(A).advice()).isEmpty();

        restart(A, true);
        PeerId anonymous = idAtMember(plain);
        awaitAdvice(A, "it has 2 with members (b, c) and 1 with clients");
        // It keeps the rights that it had, and gains no access to groups that serve only administrators.
        assertThat(cluster.get(A).mayAdminister(anonymous)).isTrue();
        assertThat(cluster.get(A).isAdministrator(anonymous)).isFalse();
        assertThat(cluster.get(A).mayAdminister(idAtMember(client(ofClient().secretFile(keyOf(secret))))))
                .isFalse();
        restart(C, true);
        restart(B, true);
        plain.close();
        for (PeerId id : List.of(A, B, C)) {
            awaitAdvice(id, "it has none now");
        }

        for (PeerId id : List.of(B, A, C)) {
            restart(id, false);
            assertThat(cluster.get(id).advice()).isEmpty();
        }
        assertThat(lastingRefusal(client(ofClient()))).contains("requires TLS");
    }

    private void restart(PeerId id, boolean insecure) throws IOException {
        cluster.get(id).close();
        start(id, secret, insecure);
        cluster.awaitConnected();
    }

    @Test
    void anInsecureClientWithAKeyReachesANodeWithoutASecret() throws IOException {
        NettyTransport member = cluster.start(A, options -> options);

        PeerId client = idAtMember(client(ofClient().secretFile(keyOf(secret)).insecure(true)));

        assertThat(member.isAdministrator(client)).isFalse();
    }
}
