// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import java.util.ArrayList;
import java.util.List;

/** Runs one process of {@code examples/lock-service} for some turns, and kills it. */
final class LockServiceProgram {
    private static final String HOLDS = "a holds the lock, token ";

    private LockServiceProgram() {}

    static void write(Draft draft) throws Exception {
        draft.expectSetup("default", List.of("a"), List.of("locks"));
        List<String> arguments = new ArrayList<>(
                List.of("node", "--id=a", "--engine=" + draft.protocol().word(), "--turn-ms=200"));
        String address = "127.0.0.1:" + WriteSamples.freePort();
        arguments.addAll(List.of("--peers=a=" + address, "--listen=" + address, "--data=" + draft.directory()));
        Process node = WriteSamples.java("io.consenso.examples.lock.LockService", arguments);
        String line = "";
        for (int turn = 0; turn < 10; turn++) {
            line = WriteSamples.awaitLine(node, HOLDS);
        }
        WriteSamples.kill(node);
        draft.expect("last token", line.substring(HOLDS.length()));
    }
}
