// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A process on this machine that can be stopped and started again. Its output is appended to a log file. */
public class LocalProcess {
    private static final int STOP_SECONDS_MAX = 20;
    private static final String PARENT = "CONSENSO_PARENT";

    private final String id;
    private final List<String> command;
    private final Path log;
    private volatile @Nullable Process process;

    /** Creates a process that is not started yet. */
    public LocalProcess(String id, List<String> command, Path log) {
        this.id = id;
        this.command = List.copyOf(command);
        this.log = log;
    }

    /** Returns the command that runs a class in a new JVM, with the class path and the options of this JVM. */
    public static List<String> java(Class<?> main, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(arguments);
        return command;
    }

    /** Exits this JVM when the JVM that started it as a {@code LocalProcess} ends. Does nothing in any other JVM. */
    @SuppressWarnings("FutureReturnValueIgnored") // nothing is left to do after the exit
    public static void exitWithParent() {
        String parent = System.getenv(PARENT);
        if (parent != null) {
            ProcessHandle.of(Long.parseLong(parent))
                    .ifPresentOrElse(running -> running.onExit().thenRun(() -> System.exit(1)), () -> System.exit(1));
        }
    }

    public final String id() {
        return id;
    }

    public final Path log() {
        return log;
    }

    public final void start() throws IOException {
        start(Map.of());
    }

    /**
     * Starts the process with these environment variables added to those of this JVM. Of its {@code CONSENSO_*}, only
     * {@code CONSENSO_SECRET_FILE} is passed on, because the clients in this JVM use that secret.
     */
    public final void start(Map<String, String> environment) throws IOException {
        Files.createDirectories(Objects.requireNonNull(log.toAbsolutePath().getParent()));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        // A node warns of a variable that its flags contradict.
        builder.environment()
                .keySet()
                .removeIf(name -> name.startsWith("CONSENSO_") && !name.equals(NodeVariables.SECRET_FILE));
        builder.environment().put(PARENT, Long.toString(ProcessHandle.current().pid()));
        builder.environment().putAll(environment);
        process = builder.start();
    }

    /** Returns the process that was started last. Throws {@link IllegalStateException} if there was none. */
    public final Process process() {
        if (process == null) {
            throw new IllegalStateException(id + " was not started");
        }
        return process;
    }

    public final boolean isRunning() {
        return process != null && process.isAlive();
    }

    /** Asks the process to end, as {@code kill} does. */
    public final void terminate() {
        if (process != null) {
            process.destroy();
        }
    }

    /** Asks the process to end and kills it after 20 seconds. Returns whether it ended by itself. */
    public final boolean stop() throws InterruptedException {
        terminate();
        boolean ended = process == null || process.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS);
        kill();
        return ended;
    }

    /** Kills the process, as {@code kill -9} does, even if it is paused. */
    public final void kill() throws InterruptedException {
        if (process != null) {
            process.destroyForcibly().waitFor();
        }
    }

    /** Sends a signal such as {@code -STOP}, as {@code kill} does. */
    public final void signal(String name) throws IOException, InterruptedException {
        if (File.separatorChar == '\\') {
            throw new IOException("Windows has no signals, so " + id + " cannot be paused or resumed");
        }
        String pid = Long.toString(process().pid());
        // Small systems have kill only in the shell.
        int exit = new ProcessBuilder("/bin/sh", "-c", "kill \"$@\"", "sh", name, pid)
                .inheritIO()
                .start()
                .waitFor();
        if (exit != 0) {
            throw new IOException("kill " + name + " of " + id + " failed with exit code " + exit);
        }
    }

    public final List<String> logLines() throws IOException {
        // The process may write in the encoding of the system, which must not fail the reading.
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
                .lines()
                .collect(Collectors.toList());
    }
}
