// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.consenso.PeerId;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatefulSetMembersTest {
    private static X509Bundle authority;
    private static X509Bundle certificate;

    @TempDir
    Path account;

    private MockApiServer server;
    private StatefulSetMembers members;
    private long nowNanos;

    @BeforeAll
    static void issue() throws Exception {
        authority = authority("cluster");
        certificate = certificate("127.0.0.1");
    }

    private static X509Bundle authority(String name) throws Exception {
        return new CertificateBuilder()
                .subject("CN=" + name)
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    private static X509Bundle certificate(String address) throws Exception {
        return new CertificateBuilder()
                .subject("CN=api")
                .addSanIpAddress(address)
                .buildIssuedBy(authority);
    }

    @BeforeEach
    void start() throws Exception {
        write("namespace", "shop");
        write("token", "first\n");
        write("ca.crt", authority.getCertificatePEM());
        server = new MockApiServer(certificate);
        server.answer(200, scale("\"replicas\":2"));
        members = open(server, Duration.ofMinutes(1));
    }

    @AfterEach
    void stop() throws IOException {
        members.close();
        server.close();
    }

    private StatefulSetMembers open(MockApiServer at, Duration timeout) throws IOException {
        return new StatefulSetMembers("kv", 7000, at.address(), account, timeout, timeout, () -> nowNanos);
    }

    private void write(String file, String content) throws IOException {
        Files.writeString(account.resolve(file), content);
    }

    private static String scale(String spec) {
        return "{\"kind\":\"Scale\",\"metadata\":{\"name\":\"kv\"},\"spec\":{" + spec
                + "},\"status\":{\"replicas\":7}}";
    }

    private void assertFails(String... words) {
        assertThatIOException().isThrownBy(members::read).withMessageContainingAll(words);
    }

    @Test
    void theMembersAreTheWantedPodsAndNotThoseThatExist() throws IOException {
        assertThat(members.read())
                .isEqualTo(
                        Map.of(PeerId.of("kv-0"), "kv-0.kv.shop.svc:7000", PeerId.of("kv-1"), "kv-1.kv.shop.svc:7000"));
        assertThat(server.requestLines).startsWith("GET /apis/apps/v1/namespaces/shop/statefulsets/kv/scale HTTP/1.1");
    }

    @Test
    void oneConnectionCarriesANewTokenAndANewScale() throws IOException {
        members.read();
        write("token", "second");
        server.answer(200, scale("\n    \"replicas\": 5\n  "));
        assertThat(members.read()).hasSize(5);
        assertThat(server.requestLines)
                .containsSubsequence("Authorization: Bearer first", "Authorization: Bearer second");
        assertThat(server.connections).hasValue(1);
    }

    @Test
    void aConnectionThatTheServerHasClosedIsNoFailure() throws IOException {
        server.closesAfterAnswer = true;
        assertThat(members.read()).isEqualTo(members.read());
        assertThat(server.connections).hasValue(2);
    }

    @Test
    void closeEndsTheConnectionAtOnce() throws Exception {
        // Without this header, a pool of the JDK would end the connection after 5 s.
        server.answer = server.answer.replace("Content-Length", "Keep-Alive: timeout=3600\r\nContent-Length");
        members.read();
        members.close();
        assertThat(server.endedConnections.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
        assertThat(members.read()).hasSize(2);
    }

    @Test
    void chunksAreJoined() throws IOException {
        server.answer = """
                HTTP/1.1 200 OK
                transfer-encoding: Chunked

                15
                {"spec":{"replicas":1
                3;x
                2}}
                0

                """.replace("\n", "\r\n");
        assertThat(members.read()).hasSize(12).isEqualTo(members.read());
        assertThat(server.connections).hasValue(1);
    }

    @Test
    void aScaleThatNoGroupCanHaveIsAFailure() {
        for (String spec : List.of("", "\"replicas\":0")) {
            server.answer(200, scale(spec));
            assertFails("shop/kv is scaled to 0");
        }
        server.answer(200, scale("\"replicas\":2147483647"));
        assertFails("scaled to 2147483647");
    }

    @Test
    void aRefusalSaysWhatIsWrong() {
        Map.of(401, "token", 403, "get on statefulsets/scale", 404, "shop/kv does not exist", 302, "{", 500, "{")
                .forEach((status, words) -> {
                    server.answer(status, scale("\"replicas\":2"));
                    assertFails(status.toString(), words);
                });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            429 | 30                             | 30
            503 | 1                              | 1
            504 | 99999999999999999999999        | 45
            429 | Sun, 06 Nov 1994 08:49:37 GMT  | 7
            429 | Sun Nov  6 08:49:37 1994       | 7
            429 | Tue, 06 Nov 2294 08:49:37 GMT  | 45
            """)
    void nothingIsAskedBeforeRetryAfter(int status, String retryAfter, int seconds) throws IOException {
        refuse(status, retryAfter);
        assertFails(Integer.toString(status));
        server.requestLines.clear();
        server.answer(200, scale("\"replicas\":2"));

        nowNanos += TimeUnit.SECONDS.toNanos(seconds) - 1;
        assertFails(Integer.toString(status));
        assertThat(locate("kv-0.kv.shop.svc")).isEmpty();
        assertThat(server.requestLines).isEmpty();

        nowNanos++;
        assertThat(members.read()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            429 | 0
            429 | -5
            429 | soon
            429 | Sun, 06 Nov 1994 08:00:00 GMT
            403 | 30
            """)
    void aRetryAfterThatIsPastOrMeaninglessCausesNoPause(int status, String retryAfter) throws IOException {
        refuse(status, retryAfter);
        assertFails(Integer.toString(status));
        server.answer(200, scale("\"replicas\":2"));
        assertThat(members.read()).hasSize(2);
    }

    @Test
    void aDateMayHaveAYearOfTwoDigits() {
        assertThat(RetryAfter.parse("Friday, 06-Nov-26 08:49:37 GMT", "Fri, 06 Nov 2026 08:49:30 GMT"))
                .contains(Duration.ofSeconds(7));
    }

    private void refuse(int status, String retryAfter) {
        server.answer = "HTTP/1.1 " + status + " Text\r\nDate: Sun, 06 Nov 1994 08:49:30 GMT\r\nRetry-After: "
                + retryAfter + "\r\nContent-Length: 0\r\n\r\n";
    }

    @Test
    void withoutRetryAfterThePauseDoublesUntilTheServerRecovers() throws IOException {
        server.answer(500, "");
        List<Integer> askedAtMillis = new ArrayList<>();
        for (int millis = 0; millis < 32_000; millis += 250) {
            nowNanos = TimeUnit.MILLISECONDS.toNanos(millis);
            server.requestLines.clear();
            assertFails("500");
            if (!server.requestLines.isEmpty()) {
                askedAtMillis.add(millis);
            }
        }
        assertThat(askedAtMillis).containsExactly(0, 250, 750, 1_750, 3_750, 7_750, 15_750, 23_750, 31_750);

        nowNanos += TimeUnit.SECONDS.toNanos(8);
        for (int i = 0; i < 2; i++) {
            server.answer(200, scale("\"replicas\":2"));
            assertThat(members.read()).hasSize(2);
            server.answer(500, "");
            assertFails("500");
        }
    }

    @Test
    void aBrokenAnswerIsNeverAList() {
        server.closesAfterAnswer = true;
        String whole = server.answer;
        Map.of(
                        whole.substring(0, whole.length() - 1),
                        "before the end",
                        "HTTP/1.1 200 OK\r\n\r\n{\"spec\":{\"replicas\":1",
                        "no scale",
                        "HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\n",
                        "invalid number",
                        "HTTP/1.1 200 OK\r\n" + "x".repeat(Response.BYTES_MAX),
                        "more than",
                        "hello\n",
                        "not HTTP")
                .forEach((answer, words) -> {
                    server.answer = answer;
                    assertFails(words);
                });
    }

    @Test
    void anAnswerThatLacksItsLastByteIsAFailure() {
        server.closesAfterAnswer = true;
        server.answer = server.answer.substring(0, server.answer.length() - 1);
        assertThatIOException().isThrownBy(members::read);
    }

    @Test
    void aSilentServerIsAFailure() throws IOException {
        server.answer = "";
        members = open(server, Duration.ofMillis(50));
        assertFails("cannot ask the Kubernetes API at 127.0.0.1", "timed out");
    }

    @Test
    void onlyTheMountedAuthoritiesAreTrusted() throws Exception {
        String other = authority("other").getCertificatePEM();
        write("ca.crt", other);
        assertFails("certification path");
        write("ca.crt", "");
        assertFails("ca.crt", "no certificate");
        assertThat(server.requestLines).isEmpty();
        write("ca.crt", other + authority.getCertificatePEM());
        assertThat(members.read()).hasSize(2);
    }

    @Test
    void theCertificateMustNameTheServer() throws Exception {
        try (MockApiServer misnamed = new MockApiServer(certificate("127.0.0.2"))) {
            members = open(misnamed, Duration.ofMinutes(1));
            assertFails("127.0.0.1", "alternative names");
            assertThat(misnamed.requestLines).isEmpty();
        }
    }

    @Test
    void anInvalidTokenIsNeitherSentNorShown() throws IOException {
        write("token", "hidden\nline");
        assertThatIOException()
                .isThrownBy(members::read)
                .withMessageContaining("does not contain a token")
                .withMessageNotContaining("hidden");
        assertThat(server.connections).hasValue(0);
    }

    private Optional<String> locate(String host) {
        return members.locate(InetSocketAddress.createUnresolved(host, 7001))
                .map(found -> found.getAddress().getHostAddress() + " " + found.getPort());
    }

    private void answerPod(String status) {
        server.answer(200, "{\"metadata\":{\"f:podIP\":{}},\"status\":{\"hostIP\":\"127.0.0.9\"" + status + "}}");
    }

    @Test
    void theAddressOfAPodIsKeptForHalfASecond() {
        answerPod(",\"podIP\":\"127.0.0.2\"");
        assertThat(locate("kv-1.kv.shop.svc")).hasValue("127.0.0.2 7001");
        assertThat(server.requestLines).startsWith("GET /api/v1/namespaces/shop/pods/kv-1 HTTP/1.1");
        answerPod(",\"podIP\": \"::1\"");
        assertThat(locate("kv-1.kv.shop.svc")).hasValue("127.0.0.2 7001");
        nowNanos += PodAddresses.KEEP_NANOS;
        assertThat(locate("kv-1.kv.shop.svc")).hasValue("0:0:0:0:0:0:0:1 7001");
    }

    @Test
    void aPodThatIsMissingOrHasNoAddressIsNoFailure() {
        server.answer(404, "{}");
        assertThat(locate("kv-0.kv.shop.svc")).isEmpty();
        answerPod("");
        assertThat(locate("kv-1.kv.shop.svc")).isEmpty();
        answerPod(",\"podIP\":\"127.0.0.2\"");
        assertThat(locate("kv-2.kv.shop.svc")).isPresent();
        assertThat(locate("kv-2.kv.other.svc")).isEmpty();
        assertThat(locate("other-2.kv.shop.svc")).isEmpty();
    }

    @Test
    void afterAFailureNoPodIsAskedForDuringAPause() {
        server.answer(403, "{}");
        assertThat(locate("kv-0.kv.shop.svc")).isEmpty();
        answerPod(",\"podIP\":\"127.0.0.2\"");
        assertThat(locate("kv-1.kv.shop.svc")).isEmpty();
        nowNanos += PodAddresses.PAUSE_NANOS;
        assertThat(locate("kv-1.kv.shop.svc")).isPresent();
    }

    @Test
    void aStartNeedsAPodWithAServiceAccount() throws IOException {
        Map<String, String> pod = Map.of(
                "KUBERNETES_SERVICE_HOST",
                "127.0.0.1",
                "KUBERNETES_SERVICE_PORT",
                Integer.toString(server.address().getPort()));
        members = StatefulSetMembers.inPod("kv", 7000, pod, account);
        assertThat(server.connections).hasValue(0);
        assertThat(members.read()).hasSize(2);
        assertThatIOException()
                .isThrownBy(() -> StatefulSetMembers.inPod("kv", 7000, Map.of(), account))
                .withMessageContaining("only in a pod");
        assertThatIOException()
                .isThrownBy(() -> StatefulSetMembers.inPod("kv", 7000, pod, account.resolve("none")))
                .withMessageContaining("automountServiceAccountToken");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> StatefulSetMembers.inPod("shop/kv", 7000, pod, account))
                .withMessageContaining("lower-case");
    }
}
