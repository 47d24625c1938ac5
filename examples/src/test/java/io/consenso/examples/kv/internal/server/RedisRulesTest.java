// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import static io.consenso.examples.kv.internal.server.RespClient.bulk;
import static io.consenso.examples.kv.internal.server.RespClient.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.ConsensusException;
import io.consenso.ReadMode;
import io.consenso.examples.kv.FakeReplica;
import io.consenso.examples.kv.internal.request.RequestReader;
import io.consenso.examples.kv.internal.store.KvCommand;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the details of Redis without a Redis server; see also {@code RedisComparisonTest}. */
class RedisRulesTest {
    private static final String OOM = "-OOM command not allowed when used memory > 'maxmemory'.\r\n";
    private static final String ABORTED = "-EXECABORT Transaction discarded because of previous errors.\r\n";

    private FakeReplica replica;
    private RespServer server;

    @BeforeEach
    void start() throws IOException {
        start(KvCommand.VERSION);
    }

    private void start(int version) throws IOException {
        replica = new FakeReplica(version);
        server = RespServer.bind(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                replica.backend(),
                ReadMode.LINEARIZABLE,
                ClientMemory.ofHeap(100),
                Passwords.NONE);
    }

    @AfterEach
    void stop() {
        server.close();
        replica.close();
    }

    private String raw(String text) throws IOException {
        return RespClient.exchange(server.port(), text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST / HTTP/1.1", "post", "GET /x HTTP/1.1", "PUT / HTTP/1.0", "Host: localhost:6379"})
    void httpClosesTheConnectionBeforeItsBodyRuns(String line) throws IOException {
        assertThat(raw(line + "\r\nContent-Type: text/plain\r\n\r\nSET k v\r\n"))
                .isEmpty();
        assertThat(replica.commands()).isZero();
    }

    @Test
    void aTransactionIsOneCommand() throws IOException {
        assertThat(raw("MULTI\nSET k v\nINCR k\nPING\nSET k w NO\nTYPE k\nEXEC\n"))
                .isEqualTo("+OK\r\n" + "+QUEUED\r\n".repeat(5) + "*5\r\n+OK\r\n"
                        + "-ERR value is not an integer or out of range\r\n+PONG\r\n-ERR syntax error\r\n+string\r\n");
        assertThat(replica.commands()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"HSET h f v", "GET", "KEYS *", "CONFIG SET maxmemory 1", "WATCH k"})
    void aRefusedCommandSpoilsItsTransaction(String line) throws IOException {
        assertThat(raw("MULTI\nINCR k\n" + line + "\nINCR k\nEXEC\n")).endsWith(ABORTED);
        assertThat(replica.commands()).isZero();
    }

    @Test
    void aTransactionDoesNotRunWithoutItsWatch() throws IOException {
        String transaction = "MULTI\nINCR k\nEXEC\n";
        assertThat(raw("WATCH k\n" + transaction + transaction))
                .contains(ABORTED)
                .endsWith("*1\r\n:1\r\n");
        assertThat(raw("WATCH k\nUNWATCH\n" + transaction)).endsWith("*1\r\n:2\r\n");
    }

    @Test
    void aTransactionThatIsTooLargeOrUnfinishedChangesNothing() throws IOException {
        String most = "MULTI\n" + "INCR k\n".repeat(KvCommand.STEPS_MAX);
        assertThat(raw(most + "INCR k\nINCR k\nEXEC\n")).endsWith(ABORTED);
        assertThat(raw("MULTI\n" + request("SET", "k", "v".repeat(2 << 20)).repeat(2) + "EXEC\n"))
                .endsWith(ABORTED);
        assertThat(raw("MULTI\nINCR k\nQUIT\nEXEC\n")).isEqualTo("+OK\r\n+QUEUED\r\n+OK\r\n");
        assertThat(replica.commands()).isZero();
        assertThat(raw(most + "EXEC\n")).endsWith(":" + KvCommand.STEPS_MAX + "\r\n");
    }

    @Test
    void aValueThatDoesNotFitTheReplyOfATransactionStays() throws IOException {
        raw(request("SET", "k", "v".repeat(3 << 20)));
        assertThat(raw("MULTI\nGET k\nGET k\nGETDEL k\nSET k w GET EXAT 1\nSTRLEN k\nEXEC\n"))
                .endsWith("v\r\n" + "-ERR reply longer than 4194304 bytes; ask for fewer keys at a time\r\n".repeat(3)
                        + ":3145728\r\n");
    }

    @Test
    void theLimitOfTheStoreAdmitsOrRefusesAWholeTransaction() throws IOException {
        assertThat(raw("CONFIG SET maxmemory 1\nMULTI\nINCR a\nINCR b\nEXEC\n")).endsWith("*2\r\n:1\r\n:1\r\n");
        assertThat(raw("MULTI\nDEL a b\nINCR c\nEXEC\n"))
                .endsWith("-EXECABORT Transaction discarded because of: " + OOM.substring(1));
        assertThat(raw("MULTI\nDEL a b c\nEXEC\n")).endsWith("*1\r\n:2\r\n");
    }

    @Test
    void aTransactionThatFillsTheStoreStillSetsItsTimeToLive() throws IOException {
        String set = request("SET", "k", "v".repeat(2 << 20));
        assertThat(raw("CONFIG SET maxmemory 1\nMULTI\nSET a v\n" + set + "EXPIRE k 900\nEXEC\nEXPIRE a 900\n"))
                .endsWith("*3\r\n+OK\r\n+OK\r\n:1\r\n" + OOM);
    }

    @Test
    void aGroupOfVersion2GetsOnlyCommandsThatItKnows() throws IOException {
        stop();
        start(2);
        assertThat(raw("MULTI\nINCR k\nEXEC\nSET k v KEEPTTL\nSET k v EXAT 1\n"))
                .isEqualTo("+OK\r\n+QUEUED\r\n" + "-ERR needs version 3\r\n".repeat(3));
        assertThat(replica.commands()).isZero();
        assertThat(raw("SETEX k 9 v\nTYPE k\nUNLINK k\n")).isEqualTo("+OK\r\n+string\r\n:1\r\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"DELEX k IFEQ", "delex k ifeq", "DELIFEQ k"})
    void onlyTheHolderReleasesALock(String release) throws IOException {
        stop();
        // Members of 0.6 know this version.
        start(3);
        assertThat(raw(release + " ''\nSET k a NX EX 90\n" + release + " b\nGET k\nTTL k\n"))
                .isEqualTo(":0\r\n+OK\r\n:0\r\n" + bulk("a") + ":90\r\n");
        assertThat(raw(release + " a\n" + release + " a\nINFO memory\n"))
                .startsWith(":1\r\n:0\r\n")
                .contains("used_memory:0\r\n");
        assertThat(raw("MULTI\nSET k a\n" + release + " b\n" + release + " a\nEXISTS k\nSETNX k b\nTTL k\nEXEC\n"))
                .endsWith("*6\r\n+OK\r\n:0\r\n:1\r\n:0\r\n:1\r\n:-1\r\n");
        assertThat(raw("WATCH k\nMULTI\n" + release + " b\nEXEC\nGET k\n")).endsWith(ABORTED + bulk("b"));
    }

    @Test
    void aConditionalDeleteThatIsRefusedKeepsTheKey() throws IOException {
        raw("SET k a\n");
        assertThat(raw("DELEX\nDELEX k IFEQ\nDELEX k IFEQ a a\n"))
                .isEqualTo("-ERR wrong number of arguments for 'delex' command\r\n".repeat(3));
        assertThat(raw("DELIFEQ k\nDELIFEQ k a a\n"))
                .isEqualTo("-ERR wrong number of arguments for 'delifeq' command\r\n".repeat(2));
        assertThat(raw("DELEX k IF a\n")).isEqualTo("-ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE\r\n");
        assertThat(raw("DELEX k IFNE b\nDELEX k IFDEQ b\nDELEX k ifdne b\n"))
                .isEqualTo("-ERR this store supports only the condition IFEQ\r\n".repeat(3));
        assertThat(raw("CONFIG SET maxmemory 1\nDELEX k IFEQ a\nDELIFEQ k a\nDELEX k\nDELEX k\n"))
                .isEqualTo("+OK\r\n" + OOM + OOM + ":1\r\n:0\r\n");
    }

    @Test
    void commandNamesTheKeyOfAConditionalDelete() throws IOException {
        assertThat(raw("COMMAND\n"))
                .contains(bulk("delex") + ":-2\r\n*2\r\n+write\r\n+fast\r\n:1\r\n:1\r\n:1\r\n")
                .contains(bulk("delifeq") + ":3\r\n*1\r\n+write\r\n:1\r\n:1\r\n:1\r\n")
                .hasSizeLessThan(Verb.DESCRIPTION_BYTES);
    }

    @Test
    void aValueMayLookLikeHttp() throws IOException {
        assertThat(raw("SET /x HTTP/1.1\nSET post host:\n")).isEqualTo("+OK\r\n+OK\r\n");
    }

    @Test
    void linesEndWithALineFeedAndHoldAnyBytes() throws IOException {
        assertThat(raw("PING\nECHO \u00ff\u00fe\nECHO a\fb\n"))
                .isEqualTo("+PONG\r\n" + bulk("\u00ff\u00fe") + bulk("a\fb"));
        assertThat(raw("+PING\r\n")).startsWith("-ERR unknown command '+PING'");
        assertThat(raw("*-5\r\n*0\r\n*1\r\n$4\r\nPINGxx")).isEqualTo("+PONG\r\n");
        assertThat(raw("*1\r\n:4\r\n")).isEqualTo("-ERR Protocol error: expected '$', got ':'\r\n");
        assertThat(raw("*01\r\n")).isEqualTo("-ERR Protocol error: invalid multibulk length\r\n");
        assertThat(raw("x".repeat(RequestReader.LINE_BYTES_MAX + 1)))
                .isEqualTo("-ERR Protocol error: too big inline request\r\n");
    }

    @Test
    void errorsRepeatTheBytesOfTheClientOnOneLine() throws IOException {
        assertThat(raw(request("\u00c5\u00bfet", "a\r\n+OK", "b\0c")))
                .isEqualTo("-ERR unknown command '\u00c5\u00bfet', with args beginning with: 'a  +OK' 'b' \r\n");
        assertThat(raw(request("x", "a".repeat(100), "b".repeat(100), "c"))).endsWith(" '" + "b".repeat(25) + "' \r\n");
        assertThat(raw(request("CLIENT", "x".repeat(9_000)))).hasSizeLessThan(200);
    }

    @Test
    void textOfOthersIsEscaped() throws IOException {
        replica.failWith(new ConsensusException.Halted("a\r\n+OK\u001b[2J\u00e9"));
        assertThat(raw("GET k\n")).isEqualTo("-CLUSTERDOWN a\\r\\n+OK\\u001b[2J\u00c3\u00a9\r\n");
        assertThat(raw("INFO\n")).contains("fault:java.lang.Error: a\\r\\nrole:forged\r\n");
    }

    @Test
    void timesToLive() throws IOException {
        assertThat(raw("SET k v EX x EX 20\nTTL k\nSET k v EX x NO\n"))
                .isEqualTo("+OK\r\n:20\r\n-ERR syntax error\r\n");
        assertThat(raw("EXPIRE k -9223372036854776\n")).isEqualTo("-ERR invalid expire time in 'expire' command\r\n");
        assertThat(
                        raw(
                                "EXPIRE k 30 NX\nEXPIRE k 10 GT\nEXPIRE k 10 xx lt\nTTL k\nPERSIST k\nEXPIRE k 9 GT\nEXPIRE k 9 LT\n"))
                .isEqualTo(":0\r\n:0\r\n:1\r\n:10\r\n:1\r\n:0\r\n:1\r\n");
        assertThat(raw("EXPIRE k 1 GT LT\n")).startsWith("-ERR GT and LT options");
        assertThat(raw("EXPIRE k 1 SOON\n")).isEqualTo("-ERR Unsupported option SOON\r\n");
        assertThat(raw("PEXPIRE k 8000000000000000000\nPTTL k\n")).isEqualTo(":1\r\n:8000000000000000000\r\n");
        assertThat(raw("COMMAND\n")).contains("$3\r\nttl\r\n:2\r\n*2\r\n+readonly\r\n");
    }

    @Test
    void patternsAndCursors() throws IOException {
        raw("MSET '' 1 b 1\n");
        assertThat(raw("KEYS **\nKEYS [\\a-c]\n")).isEqualTo("*1\r\n" + bulk("b") + "*0\r\n");
        assertThat(raw("SCAN +00 MATCH b\n")).isEqualTo("*2\r\n" + bulk("0") + "*1\r\n" + bulk("b"));
        assertThat(raw("SCAN 0 COUNT 0 COUNT 1\n")).isEqualTo("-ERR syntax error\r\n");
        assertThat(raw("FLUSHDB async\nDBSIZE\n")).isEqualTo("+OK\r\n:0\r\n");
    }

    @Test
    void aSlowPatternIsRefused() throws IOException {
        assertThat(raw(request("SET", "a".repeat(100_000), "") + request("KEYS", "*" + "a".repeat(50_000) + "b")))
                .isEqualTo("+OK\r\n-ERR the pattern takes too long to match\r\n");
    }

    @Test
    void configFindsPatternsAndSetsTheLimit() throws IOException {
        assertThat(raw("CONFIG GET APPENDonl*\n")).isEqualTo("*2\r\n" + bulk("appendonly") + bulk("yes"));
        assertThat(raw("CONFIG SET maxmemory 2mb\nCONFIG GET MaxMemory\n"))
                .isEqualTo("+OK\r\n*2\r\n" + bulk("MaxMemory") + bulk("2097152"));
        assertThat(raw("CONFIG SET maxmemory 128MiB\nSET k v EX 9\nINFO\n"))
                .contains("used_memory:352\r\nmaxmemory:134217728\r\n", "db0:keys=1,expires=1,");
        assertThat(raw("CONFIG SET maxmemory -1\n")).endsWith("argument must be a memory value\r\n");
        assertThat(raw("HELLO 3\nINFO keyspace\n")).contains("\r\ntxt:# Keyspace\r\n");
    }

    @Test
    void aFullStoreRefusesWritesUntilKeysAreDeleted() throws IOException {
        assertThat(raw("CONFIG SET maxmemory 200\nSET a 1\nSET b 2\nSET c 3\nINCR a\nGET b\nDEL b\nINCR a\n"))
                .isEqualTo("+OK\r\n+OK\r\n+OK\r\n" + OOM + OOM + bulk("2") + ":1\r\n:2\r\n");
    }

    @Test
    void aGroupOfVersionOneLogsNoNewCommand() throws IOException {
        stop();
        start(1);
        assertThat(raw("CONFIG SET maxmemory 1\nEXPIRE k 1 NX\n")).isEqualTo("-ERR needs version 2\r\n".repeat(2));
        assertThat(replica.commands()).isZero();
        assertThat(raw("SET k v\nCONFIG GET maxmemory\nFLUSHDB\n")).endsWith(bulk("0") + "+OK\r\n");
        assertThat(replica.commands()).isEqualTo(2);
    }
}
