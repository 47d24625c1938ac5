// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.cli.Consenso;
import io.consenso.examples.LocalCluster;
import io.consenso.examples.LocalProcess;
import io.consenso.transport.netty.ClusterSecret;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the examples' README against {@code ledger up}. */
@Tag("process")
class LedgerCommandTest {
    private int port;

    @Test
    @Timeout(120)
    @Tag("long")
    void theCommandsOfTheReadmeWork(@TempDir Path data) throws Exception {
        choosePorts();
        LocalProcess up = start(data.resolve("up.log"), LedgerCommand.class, "up", "--port=" + port, "--data=" + data);
        try {
            awaitStart(up);
            useAccounts();
            String at = "--at=" + UpCommand.addresses(port);
            LocalProcess check = start(data.resolve("check.log"), Consenso.class, "check", "--group=ledger", at);
            assertThat(check.process().waitFor())
                    .as(Files.readString(check.log()))
                    .isZero();
        } finally {
            up.stop();
        }
    }

    @Test
    @Timeout(120)
    @Tag("long")
    void upPassesTheSecretOfItsEnvironmentToItsNodes(@TempDir Path data) throws Exception {
        Path secret = data.resolve("secret");
        ClusterSecret.create(secret);
        ClusterSecret.issueClientKey(secret, data.resolve("key"));
        choosePorts();
        List<String> arguments = List.of("up", "--port=" + port, "--data=" + data.resolve("nodes"));
        var up = new LocalProcess("up", LocalProcess.java(LedgerCommand.class, arguments), data.resolve("up.log"));
        up.start(Map.of("CONSENSO_SECRET_FILE", secret.toString()));
        try {
            awaitStart(up);
            assertThat(run(0, "open ann 1000 --secret-file " + data.resolve("key")))
                    .contains("ann has 1000");
            assertThat(run(1, "total")).contains("requires TLS");
        } finally {
            up.stop();
        }
    }

    private void choosePorts() {
        do {
            port = LocalCluster.freePorts(3).getFirst();
        } while (!LocalCluster.isFree(port + 1) || !LocalCluster.isFree(port + 2));
    }

    private static void awaitStart(LocalProcess up) throws IOException, InterruptedException {
        while (!Files.readString(up.log()).contains("Press Ctrl-C")) {
            assertThat(up.isRunning()).as(Files.readString(up.log())).isTrue();
            Thread.sleep(50);
        }
    }

    @Test
    void upRefusesAnInvalidPortBeforeItStartsANode(@TempDir Path data) {
        for (int first : List.of(0, 65_534)) {
            var text = new StringWriter();
            int exitCode = LedgerCommand.commandLine()
                    .setErr(new PrintWriter(text, true))
                    .execute("up", "--port=" + first, "--data=" + data);
            assertThat(exitCode).isEqualTo(2);
            assertThat(text.toString()).contains("--port must be from 1 to 65533");
            assertThat(data).isEmptyDirectory();
        }
    }

    @Test
    @Timeout(30)
    void fixedPeersCannotHaveStandbys(@TempDir Path data) {
        List<Integer> ports = LocalCluster.freePorts(2);
        String peers = "--peers=a=127.0.0.1:" + ports.get(0) + ",d=127.0.0.1:" + ports.get(1) + "/standby";
        var text = new StringWriter();
        int exitCode = LedgerCommand.commandLine()
                .setErr(new PrintWriter(text, true))
                .execute("node", "--id=a", peers, "--data=" + data);
        assertThat(exitCode).isEqualTo(2);
        assertThat(text.toString()).contains("/standby, which only the wanted members");
        assertThat(data).isEmptyDirectory();
    }

    private void useAccounts() {
        assertThat(run(0, "open ann 1000")).contains("ann has 1000");
        run(0, "open bob 0");
        assertThat(run(0, "transfer ann bob 250 lunch")).contains("250 from ann to bob lunch", "ann has 750");
        assertThat(run(1, "transfer bob ann 251")).startsWith("ledger: ").contains("bob has too little money");
        assertThat(run(0, "statement bob --limit 1"))
                .contains("#3 ", "bob has 250")
                .doesNotContain("#2 ");
        assertThat(run(1, "transfer bob ann 300 --key early")).contains("bob has too little money");
        assertThat(run(0, "transfer ann bob 100 --key order-7"))
                .contains("ann has 650")
                .isEqualTo(run(0, "transfer ann bob 100 --key order-7"));
        assertThat(run(1, "transfer bob ann 300 --key early")).contains("bob has too little money");
        assertThat(run(1, "transfer ann bob 101 --key order-7")).contains("IDEMPOTENCY_KEY_REUSED");
        assertThat(run(0, "statement bob")).contains("bob has 350");
        run(0, "standing rent ann bob 1 100ms");
        assertThat(run(0, "feed --count 2").lines()).hasSize(2).allMatch(line -> line.contains("bob rent"));
        run(0, "cancel rent");
        String first = run(0, "feed --from 1.0 --count 1");
        String position = first.substring(first.indexOf('[') + 1, first.indexOf(']'));
        assertThat(run(0, "feed --count 1 --from " + position)).startsWith("#2 ");
        assertThat(run(2, "feed --from nowhere")).contains("not a position");
        assertThat(run(0, "total")).contains("all accounts have 1000");
    }

    private static LocalProcess start(Path log, Class<?> main, String... arguments) throws IOException {
        var process = new LocalProcess(arguments[0], LocalProcess.java(main, List.of(arguments)), log);
        process.start();
        return process;
    }

    private String run(int exitCode, String words) {
        var text = new StringWriter();
        var out = new PrintWriter(text, true);
        String[] arguments = (words + " --at " + UpCommand.addresses(port)).split(" ", -1);
        int actual = LedgerCommand.commandLine().setOut(out).setErr(out).execute(arguments);
        assertThat(actual).as(text.toString()).isEqualTo(exitCode);
        return text.toString();
    }
}
