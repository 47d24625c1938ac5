// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0

import static org.assertj.core.api.Assertions.*;

import java.io.*;
import java.net.*;
import java.util.List;
import java.util.concurrent.*;
import org.junit.jupiter.api.Test;

/** Runs the programs that have a main method. */
class MainProgramsTest {
    @Test
    void threeCountersCountToThree() throws Exception {
        PrintStream original = System.out;
        var printed = new ByteArrayOutputStream();
        var keyboard = new PipedOutputStream();
        System.setIn(new PipedInputStream(keyboard));
        System.setOut(new PrintStream(printed, true));
        try (keyboard) {
            var nodes = List.of("a", "b", "c").stream().map(id -> run(() -> Counter.main(new String[] {id}))).toList();
            while (printed.toString().split(" counts ").length < 4 && nodes.stream().noneMatch(Future::isDone)) {
                Thread.sleep(20);
            }
            keyboard.close();
            for (Future<?> node : nodes) {
                node.get();
            }
        } finally {
            System.setOut(original);
        }
        assertThat(printed.toString()).contains("counts 1", "counts 2", "counts 3");
    }

    @Test
    void theServerBecomesReady() throws Exception {
        System.setProperty("founding", "true");
        int http = Local.freePort();
        String[] arguments = {"a", "a=127.0.0.1:" + Local.freePort(), "server", "" + http};
        Future<?> server = run(() -> Server.main(arguments));
        while (!isReady(http)) {
            if (server.isDone()) {
                server.get();
            }
            Thread.sleep(50);
        }
    }

    private static boolean isReady(int port) throws IOException {
        var request = (HttpURLConnection) URI.create("http://127.0.0.1:" + port + "/ready").toURL().openConnection(Proxy.NO_PROXY);
        try {
            return request.getResponseCode() == 200;
        } catch (ConnectException notYet) {
            return false;
        }
    }

    interface Program {
        void run() throws Exception;
    }

    private static Future<?> run(Program program) {
        var task = new FutureTask<Void>(() -> {
            program.run();
            return null;
        });
        Thread.ofPlatform().daemon().start(task);
        return task;
    }
}
