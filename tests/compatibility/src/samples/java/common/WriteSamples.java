// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.examples.Protocol;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;

/** Writes the samples of the build on the class path. Each program runs in a process that ends with SIGKILL. */
public final class WriteSamples {
    private static final String WRITTEN = "written";

    private WriteSamples() {}

    /** Fills the directory of a sample and records what it must contain. */
    interface Program {
        void write(Draft draft) throws Exception;
    }

    private static Map<String, Program> programs() {
        Map<String, Program> programs = new LinkedHashMap<>();
        programs.put("ledger-closed", LedgerProgram::closed);
        programs.put("ledger-killed", LedgerProgram::killed);
        programs.put("coordination", CoordinationProgram::write);
        programs.put("kv-cluster", KeyValueProgram::cluster);
        programs.put("kv-alone", KeyValueProgram::alone);
        programs.put("lock-service", LockServiceProgram::write);
        programs.putAll(Release.PROGRAMS);
        programs.putAll(HeldProgram.PROGRAMS);
        return programs;
    }

    /** Takes a directory to work in and one for the archives. Writes the archives that are missing. */
    public static void main(String[] args) throws Exception {
        run(WriteSamples.class, programs(), args);
    }

    /** Starts the main class again for each missing archive, with the program, the engine and the directory. */
    static void run(Class<?> main, Map<String, Program> programs, String[] args) throws Exception {
        if (args.length == 3) {
            runOne(programs.get(args[0]), new Draft(Path.of(args[2]), Protocol.named(args[1])));
            return;
        }
        for (String program : programs.keySet()) {
            for (Protocol protocol : Protocol.values()) {
                String name = program + "-" + protocol.word();
                Path archive = Path.of(args[1], name + ".tar.xz");
                if (!Files.exists(archive)) {
                    Path directory = Files.createDirectory(Path.of(args[0], name));
                    Process writer = java(main.getName(), List.of(program, protocol.word(), directory.toString()));
                    awaitLine(writer, WRITTEN);
                    kill(writer);
                    Archive.pack(new Draft(directory, protocol), archive);
                    System.out.println(name + ": " + Files.size(archive) + " bytes");
                }
            }
        }
    }

    /** Runs one program and waits to be killed. */
    private static void runOne(Program program, Draft draft) {
        try {
            program.write(draft);
            System.out.println(WRITTEN);
            System.in.read();
        } catch (Throwable failure) {
            failure.printStackTrace();
        }
        ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
        Runtime.getRuntime().halt(1);
    }

    static Process java(String mainClass, List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"),
                "-cp",
                System.getProperty("java.class.path"),
                mainClass));
        command.addAll(arguments);
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    /** Returns the next line of the process that begins with the text. Throws with its output if it ends first. */
    static String awaitLine(Process process, String text) throws IOException {
        StringBuilder output = new StringBuilder();
        for (String line; (line = process.inputReader().readLine()) != null; ) {
            if (line.startsWith(text)) {
                return line;
            }
            output.append(line).append('\n');
        }
        throw new IOException("the process ended before it printed '" + text + "':\n" + output);
    }

    static void kill(Process process) throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    static void await(Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + Cluster.TIMEOUT.toNanos() / 10;
        while (!condition.call()) {
            if (System.nanoTime() - deadline > 0) {
                throw new TimeoutException();
            }
            Thread.sleep(50);
        }
    }

    static int freePort() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
