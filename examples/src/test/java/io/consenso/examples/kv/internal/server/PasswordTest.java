// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import static io.consenso.examples.kv.internal.server.RespClient.bulk;
import static io.consenso.examples.kv.internal.server.RespClient.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.ReadMode;
import io.consenso.examples.kv.FakeReplica;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisProtocol;

/** Tests AUTH, HELLO and RESET. {@code RedisComparisonTest} compares their replies with those of Redis. */
class PasswordTest {
    private static final Passwords TWO = Passwords.required(List.of("new", "old"));
    private static final String OK = "+OK\r\n";
    private static final String NOAUTH = "-NOAUTH Authentication required.\r\n";
    private static final String WRONGPASS = "-WRONGPASS invalid username-password pair or user is disabled.\r\n";

    private final FakeReplica replica = new FakeReplica();
    private RespServer server;

    private void start(Passwords passwords) throws IOException {
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        server = RespServer.bind(any, replica.backend(), ReadMode.LINEARIZABLE, ClientMemory.ofHeap(100), passwords);
    }

    @AfterEach
    void stop() {
        server.close();
        replica.close();
    }

    /** Sends all requests at once, on a new connection. */
    private String send(String requests) throws IOException {
        return RespClient.exchange(server.port(), requests);
    }

    @Test
    void onlyFourCommandsWorkBeforeThePassword() throws IOException {
        start(TWO);
        send("AUTH new\nSET k v\n");

        for (Verb verb : Verb.values()) {
            if (!List.of(Verb.AUTH, Verb.HELLO, Verb.RESET, Verb.QUIT).contains(verb)) {
                assertThat(send("%1$s\n%1$s k\n%1$s k 1\n".formatted(verb))).isEqualTo(NOAUTH.repeat(3));
            }
        }
        assertThat(send("WATCH k\nHELLO 3\nRESET\nQUIT\n"))
                .startsWith(NOAUTH + "-NOAUTH HELLO must be called")
                .endsWith("same time\r\n+RESET\r\n" + OK);
        assertThat(send("AUTH new\nGET k\n")).isEqualTo(OK + bulk("v"));
    }

    @Test
    void aPasswordCountsForTheRequestsAfterItInTheSamePipeline() throws IOException {
        start(TWO);

        assertThat(send("SET a 1\nAUTH old\nSET b 2\nGET b\nRESET\nSET c 3\nAUTH default new\nEXISTS a b c\n"))
                .isEqualTo(NOAUTH + OK + OK + bulk("2") + "+RESET\r\n" + NOAUTH + OK + ":1\r\n");
        assertThat(send("HELLO 3 AUTH default new\nGET a\n")).startsWith("%7").endsWith("\r\n_\r\n");
    }

    @Test
    void aWrongPasswordChangesNothing() throws IOException {
        start(TWO);

        for (String attempt : List.of(
                "AUTH ne", "AUTH neww", "AUTH ''", "AUTH \"new\\x00\"", "AUTH ann new", "HELLO 3 AUTH default NEW")) {
            assertThat(send(attempt + "\nGET k\n")).isEqualTo(WRONGPASS + NOAUTH);
            assertThat(send("AUTH new\n" + attempt + "\nGET k\n")).isEqualTo(OK + WRONGPASS + "$-1\r\n");
        }
    }

    @Test
    void resetForgetsTheTransactionTheNameAndTheProtocol() throws IOException {
        start(Passwords.NONE);

        assertThat(send("HELLO 3 SETNAME ann\nSET a 1\nGET k\nMULTI\nSET k v\nRESET\nGET k\nCLIENT GETNAME\nEXEC\n"))
                .endsWith(OK + "_\r\n" + OK + "+QUEUED\r\n+RESET\r\n$-1\r\n$-1\r\n-ERR EXEC without MULTI\r\n");
    }

    @Test
    void requestsAreSmallBeforeThePassword() throws IOException {
        start(TWO);
        String value = "v".repeat(20_000);

        assertThat(send("*11\r\n")).isEqualTo("-ERR Protocol error: unauthenticated multibulk length\r\n");
        assertThat(send("*1\r\n$16385\r\n")).isEqualTo("-ERR Protocol error: unauthenticated bulk length\r\n");
        assertThat(send("v".repeat(4_097))).isEqualTo("-ERR Protocol error: too big inline request\r\n");
        assertThat(send("AUTH new\n" + request("SET", "k", value) + "SET k " + value + "\n"))
                .isEqualTo(OK.repeat(3));
    }

    @Test
    void anOptionalPasswordIsCheckedIfAClientSendsOne() throws IOException {
        start(TWO.optional());

        assertThat(send("SET k v\nAUTH wrong\nAUTH new\nRESET\nGET k\n"))
                .isEqualTo(OK + WRONGPASS + OK + "+RESET\r\n" + bulk("v"));
    }

    @Test
    void aServerWithoutAPasswordSaysSo() throws IOException {
        start(Passwords.NONE);

        assertThat(send("AUTH any\n")).startsWith("-ERR AUTH <password> called without any password configured");
        assertThat(send("AUTH default any\n")).isEqualTo(OK);
    }

    @ParameterizedTest
    @EnumSource
    void jedisSendsItsPassword(RedisProtocol protocol) throws IOException {
        start(TWO);

        try (Jedis jedis = jedis(protocol, "new")) {
            assertThat(jedis.incr("k")).isEqualTo(1);
        }
        assertThatThrownBy(() -> jedis(protocol, "wrong").close()).hasMessageStartingWith("WRONGPASS");
    }

    private Jedis jedis(RedisProtocol protocol, String password) {
        return new Jedis(
                "127.0.0.1",
                server.port(),
                DefaultJedisClientConfig.builder()
                        .protocol(protocol)
                        .password(password)
                        .build());
    }
}
