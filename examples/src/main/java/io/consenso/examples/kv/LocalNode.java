// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.examples.internal.LaunchedNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/** A node that {@code kv up} runs, with the fault that the user has chosen for it. Thread-safe. */
final class LocalNode extends LaunchedNode {
    private static final int INFO_MILLIS = 500;
    private static final Duration START_TIME_MAX = Duration.ofMinutes(2);

    private final int port;
    private volatile Fault fault = Fault.NONE;

    /** The last process that has answered. */
    private volatile @Nullable Process answered;

    enum Fault {
        NONE,
        KILLED,
        PAUSED,
        CUT
    }

    LocalNode(String id, int port, List<String> arguments, Path data) {
        super("kv", Kv.class, id, arguments, data, "--switched");
        this.port = port;
    }

    int port() {
        return port;
    }

    Fault fault() {
        return isRunning() ? fault : Fault.KILLED;
    }

    /** Returns whether the process is young, and has not answered {@link #info} yet. */
    boolean isStarting() {
        Process current = process();
        return fault() == Fault.NONE
                && !current.equals(answered)
                && current.info()
                        .startInstant()
                        .filter(start -> start.plus(START_TIME_MAX).isAfter(Instant.now()))
                        .isPresent();
    }

    /** Replaces the current fault. {@link Fault#NONE} also resumes a process that the user has stopped by a signal. */
    synchronized void set(Fault next) throws IOException, InterruptedException {
        Fault current = fault();
        if (next == current) {
            if (next == Fault.NONE && info().isEmpty()) {
                signal("-CONT");
            }
            return;
        }
        switch (current) {
            case KILLED -> start();
            case PAUSED -> signal("-CONT");
            case CUT -> tell(SwitchedTransport.CONNECTED);
            case NONE -> {}
        }
        // The next fault may fail, as a pause does on Windows.
        fault = Fault.NONE;
        switch (next) {
            case KILLED -> killOnPurpose();
            case PAUSED -> signal("-STOP");
            case CUT -> tell(SwitchedTransport.CUT);
            case NONE -> {}
        }
        fault = next;
    }

    private void tell(int signal) throws IOException {
        process().getOutputStream().write(signal);
        process().getOutputStream().flush();
    }

    Jedis connect(int timeoutMillis) {
        return new Jedis(LocalNodes.HOST, port, timeoutMillis);
    }

    /** Returns the fields of INFO, or none if the node does not answer. */
    Map<String, String> info() {
        if (fault() == Fault.PAUSED) {
            return Map.of();
        }
        Process asked = process();
        try (Jedis jedis = connect(INFO_MILLIS)) {
            String text = jedis.info("consenso");
            answered = asked;
            return text.lines()
                    .map(line -> line.split(":", 2))
                    .filter(field -> field.length == 2)
                    .collect(Collectors.toMap(field -> field[0], field -> field[1]));
        } catch (JedisException _) {
            return Map.of();
        }
    }
}
