// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.spi.ArchiveStore;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The tests with a real server are in tests/processes. */
@Tag("process")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FailingServerTest {
    private static final Properties BEFORE = (Properties) System.getProperties().clone();
    private static final Bytes MORE_THAN_THE_BUFFERS = Bytes.wrap(new byte[16 << 20]);
    private static SSLContext tls;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch requested = new CountDownLatch(1);
    private ServerSocket listener;
    private ArchiveStore store;

    @BeforeAll
    static void configure(@TempDir Path directory) throws Exception {
        X509Bundle certificate = new CertificateBuilder()
                .subject("CN=s3")
                .addSanIpAddress("127.0.0.1")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        tls = SSLContext.getInstance("TLS");
        tls.init(certificate.toKeyManagerFactory().getKeyManagers(), null, null);
        KeyStore trusted = KeyStore.getInstance("JKS");
        trusted.load(null, null);
        trusted.setCertificateEntry("s3", certificate.getCertificate());
        try (OutputStream out = Files.newOutputStream(directory.resolve("trusted"))) {
            trusted.store(out, new char[0]);
        }
        System.setProperty(
                "javax.net.ssl.trustStore", directory.resolve("trusted").toString());
        System.setProperty("aws.accessKeyId", "test-key");
        System.setProperty("aws.secretAccessKey", "test-secret");
        System.setProperty("aws.disableEc2Metadata", "true");
    }

    @AfterAll
    static void restoreProperties() {
        System.setProperties(BEFORE);
    }

    @AfterEach
    void stop() throws IOException {
        threads.shutdownNow();
        listener.close();
        store.close();
    }

    @ParameterizedTest
    @CsvSource({"http", "https"})
    void aBlockedUploadTimesOut(String scheme) throws Exception {
        serve(scheme, "3s", "");
        // On a slow machine, the first call may spend its time on loading classes.
        while (requested.getCount() > 0) {
            assertThatThrownBy(() -> store.put("a", MORE_THAN_THE_BUFFERS))
                    .isInstanceOf(IOException.class)
                    .hasMessageEndingWith("timed out after 3 s");
        }
    }

    @ParameterizedTest
    @CsvSource({"http", "https"})
    void closeEndsABlockedUpload(String scheme) throws Exception {
        serve(scheme, "1h", "");
        Future<?> upload = threads.submit(() ->
                assertThatThrownBy(() -> store.put("a", MORE_THAN_THE_BUFFERS)).isInstanceOf(IOException.class));
        requested.await();
        Thread.sleep(500);
        assertThat(upload).isNotDone();
        store.close();
        upload.get();
        assertThatThrownBy(() -> store.get("a")).hasMessageEndingWith("the store is closed");
    }

    @Test
    void anSdkWithoutTheNewerChecksumsWorks() throws Exception {
        serve("http", "1m", "HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\nx");
        try (URLClassLoader sdk = moduleWithout("RequestChecksumCalculation");
                ArchiveStore old = openWith(sdk)) {
            assertThat(old.get("a")).contains(Bytes.ofUtf8("x"));
        }
    }

    @Test
    void anUnusableSdkIsNamedButLetsTheReplicaStart() throws Exception {
        serve("http", "1m", "");
        try (URLClassLoader sdk = moduleWithout("Apache5HttpClient");
                ArchiveStore old = openWith(sdk)) {
            assertThatThrownBy(() -> old.get("a"))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("AWS SDK");
        }
    }

    private URLClassLoader moduleWithout(String type) {
        URL[] module = {
            S3ArchiveProvider.class.getProtectionDomain().getCodeSource().getLocation()
        };
        return new URLClassLoader(module, getClass().getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.endsWith("." + type)) {
                    throw new ClassNotFoundException(name);
                }
                return name.startsWith("io.consenso.s3.") ? findClass(name) : super.loadClass(name, resolve);
            }
        };
    }

    private ArchiveStore openWith(ClassLoader module) throws ReflectiveOperationException {
        return module.loadClass(S3ArchiveProvider.class.getName())
                .asSubclass(ArchiveStore.Provider.class)
                .getConstructor()
                .newInstance()
                .open("s3://bucket?region=us-east-1&endpoint=http://127.0.0.1:" + listener.getLocalPort());
    }

    @Test
    void aDownloadThatTricklesTimesOut() throws Exception {
        serve("http", "2s", "HTTP/1.1 200 OK\r\nContent-Length: 100000\r\n\r\n");
        while (requested.getCount() > 0) {
            assertThatThrownBy(() -> store.get("a")).hasMessageEndingWith("timed out after 2 s");
        }
    }

    @Test
    void aSilentConnectionIsReplaced() throws Exception {
        listen("http", "12s");
        Future<?> server = threads.submit(() -> {
            try (Socket silent = listener.accept()) {
                silent.getInputStream().transferTo(OutputStream.nullOutputStream());
            } catch (SocketException _) {
                // The client resets the connection that it gives up.
            }
            return answer(listener.accept(), "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
        });
        assertThat(store.get("a")).contains(Bytes.ofUtf8("ok"));
        server.cancel(true);
    }

    @Test
    void aSlowDownloadGetsTheWholeTimeout() throws Exception {
        serve("http", "8s", "HTTP/1.1 200 OK\r\nContent-Length: 22\r\n\r\n");
        assertThat(store.get("a")).contains(Bytes.wrap(new byte[22]));
    }

    @Test
    void theShortFirstAttemptReturnsOnceNoRequestIsSlow() throws Exception {
        String quick = "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\nok";
        String slow = "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 20\r\n\r\n";
        Queue<String> next = new ConcurrentLinkedQueue<>();
        serve("http", "6s", () -> Objects.requireNonNullElse(next.poll(), slow));
        assertThat(store.get("a")).contains(Bytes.wrap(new byte[20]));

        // A small object between two large ones does not show that the link is fast again.
        next.addAll(List.of(quick, slow, quick));
        assertThat(store.get("a")).contains(Bytes.ofUtf8("ok"));
        assertThat(store.get("a")).contains(Bytes.wrap(new byte[20]));
        assertThat(store.get("a")).contains(Bytes.ofUtf8("ok"));

        Thread.sleep(6_100);
        next.addAll(List.of("", quick));
        assertThat(store.get("a")).contains(Bytes.ofUtf8("ok"));
    }

    @Test
    void aDenialHasItsOwnType() throws Exception {
        serve("http", "1m", "HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n");
        assertThatThrownBy(() -> store.get("a"))
                .isInstanceOf(AccessDeniedException.class)
                .satisfies(
                        denial -> assertThat(ForeignText.reason(denial)).matches("cannot read s3://bucket/a .*403\\)"));
    }

    @Test
    void aMissingPageOfAProxyIsNoMissingObject() throws Exception {
        serve("http", "1m", "HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n");
        assertThatThrownBy(() -> store.get("a")).hasMessageContaining("404");
    }

    @Test
    void aWebPageIsNoEmptyListing() throws Exception {
        serve("http", "1m", "HTTP/1.1 200 OK\r\nContent-Length: 13\r\n\r\n<html></html>");
        assertThatThrownBy(() -> store.list("", "", 10)).hasMessageEndingWith("check the endpoint");
    }

    @Test
    void aRefusedConnectionNamesTheServer() throws Exception {
        listen("http", "1m");
        listener.close();
        assertThatThrownBy(() -> store.get("a"))
                .hasMessageMatching("cannot read s3://bucket/a at http://127.0.0.1:\\d+: .*refused.*");
    }

    private void listen(String scheme, String timeout) throws IOException {
        listener = scheme.equals("https") ? tls.getServerSocketFactory().createServerSocket() : new ServerSocket();
        listener.setReceiveBufferSize(4096);
        listener.bind(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0));
        store = new S3ArchiveProvider()
                .open("s3://bucket?region=us-east-1&timeout=" + timeout + "&endpoint=" + scheme + "://127.0.0.1:"
                        + listener.getLocalPort());
    }

    private void serve(String scheme, String timeout, String answer) throws IOException {
        serve(scheme, timeout, () -> answer);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // each task ends with the exception of its closed socket
    private void serve(String scheme, String timeout, Supplier<String> answers) throws IOException {
        listen(scheme, timeout);
        threads.submit(() -> {
            while (true) {
                Socket socket = listener.accept();
                threads.submit(() -> answer(socket, answers.get()));
            }
        });
    }

    /** Reads only the first byte of the request. After an answer, it keeps sending single bytes. */
    private Void answer(Socket socket, String answer) throws IOException, InterruptedException {
        try (socket) {
            if (socket.getInputStream().read() >= 0) {
                requested.countDown();
            }
            socket.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
            while (true) {
                Thread.sleep(100);
                socket.getOutputStream().write(new byte[answer.isEmpty() ? 0 : 1]);
            }
        }
    }
}
