// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.examples.LocalProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/** A node that {@code kv up} runs, with the fault that the user has chosen for it. Thread-safe. */
final class LocalNode extends LocalProcess {
    private static final int SIGNALS = 128;
    private static final String ERROR_PREFIX = "kv: ";
    private static final int INFO_MILLIS = 500;

    /** The script that has started this JVM. */
    private static final String PROGRAM = System.getProperty("consenso.command", "kv");

    private final int port;
    private final List<String> arguments;
    private volatile Fault fault = Fault.NONE;

    enum Fault {
        NONE,
        KILLED,
        PAUSED,
        CUT
    }

    LocalNode(String id, int port, List<String> arguments, Path log) {
        super(
                id,
                java(
                        Kv.class,
                        Stream.concat(arguments.stream(), Stream.of("--switched"))
                                .toList()),
                log);
        this.port = port;
        this.arguments = arguments;
    }

    int port() {
        return port;
    }

    Fault fault() {
        return fault;
    }

    /** Starts the process. If it ends by itself, prints why and how to start it again. */
    synchronized void launch() throws IOException {
        start();
        fault = Fault.NONE;
        var unused = process().onExit().thenAccept(this::ended);
    }

    private synchronized void ended(Process ended) {
        if (fault != Fault.KILLED && ended.equals(process())) {
            fault = Fault.KILLED;
            System.err.println(ERROR_PREFIX + ending());
            System.err.println("    start it again: " + commandLine(PROGRAM, arguments));
        }
    }

    /** Returns the command as a shell reads it. */
    static String commandLine(String program, List<String> arguments) {
        return Stream.concat(Stream.of(program), arguments.stream())
                .map(word -> word.matches("[\\w./:,=@+-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    /** Replaces the current fault. */
    synchronized void set(Fault next) throws IOException, InterruptedException {
        if (next == fault) {
            return;
        }
        switch (fault) {
            case KILLED -> launch();
            case PAUSED -> signal("-CONT");
            case CUT -> tell(SwitchedTransport.CONNECTED);
            case NONE -> {}
        }
        fault = next;
        switch (next) {
            case KILLED -> kill();
            case PAUSED -> signal("-STOP");
            case CUT -> tell(SwitchedTransport.CUT);
            case NONE -> {}
        }
    }

    /** Expects the end of the process. A paused one would not react to a request to end. */
    synchronized void prepareStop() throws InterruptedException {
        if (fault == Fault.PAUSED) {
            kill();
        }
        fault = Fault.KILLED;
    }

    private void tell(int signal) throws IOException {
        process().getOutputStream().write(signal);
        process().getOutputStream().flush();
    }

    Jedis connect(int timeoutMillis) {
        return new Jedis(LocalGroup.HOST, port, timeoutMillis);
    }

    /** Returns the fields of INFO, or none if the node does not answer. */
    Map<String, String> info() {
        if (fault == Fault.PAUSED) {
            return Map.of();
        }
        try (Jedis jedis = connect(INFO_MILLIS)) {
            return jedis.info("consenso")
                    .lines()
                    .map(line -> line.split(":", 2))
                    .filter(field -> field.length == 2)
                    .collect(Collectors.toMap(field -> field[0], field -> field[1]));
        } catch (JedisException e) {
            return Map.of();
        }
    }

    String ending() {
        return "node " + id() + " " + ending(process().exitValue(), complaint()) + "; its log is " + log();
    }

    /**
     * Describes how a process ended. An exit code above 128 means a signal; then the last log line is not the reason.
     */
    static String ending(int exitCode, Optional<String> complaint) {
        if (exitCode > SIGNALS) {
            return "was killed by signal " + (exitCode - SIGNALS);
        }
        return "ended with exit code " + exitCode
                + complaint.map(line -> ": " + line).orElse("");
    }

    /** Returns the last line of the log if it is an error message of the command line. */
    private Optional<String> complaint() {
        try {
            List<String> lines = logLines();
            String last = lines.isEmpty() ? "" : lines.get(lines.size() - 1);
            return last.startsWith(ERROR_PREFIX)
                    ? Optional.of(last.substring(ERROR_PREFIX.length()))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
