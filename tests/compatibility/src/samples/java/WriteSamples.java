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
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;

/** Writes the samples of the build on the class path. Each program runs in a process that ends with SIGKILL. */
public final class WriteSamples {
    private static final String WRITTEN = "written";

    private static final Map<String, Program> PROGRAMS = Map.ofEntries(
            Map.entry("ledger-closed", LedgerProgram::closed),
            Map.entry("ledger-killed", LedgerProgram::killed),
            Map.entry("coordination", CoordinationProgram::write),
            Map.entry("kv-cluster", KeyValueProgram::cluster),
            Map.entry("kv-alone", KeyValueProgram::alone),
            Map.entry("lock-service", LockServiceProgram::write),
            Map.entry("ledger-members", OperatorProgram::members),
            Map.entry("ledger-witness", OperatorProgram::witness),
            Map.entry("ledger-continued", OperatorProgram::continued),
            Map.entry("backup", OperatorProgram::backup),
            Map.entry("ledger-without", FoundingProgram::without),
            Map.entry("ledger-autopilot", FoundingProgram::autopilot),
            Map.entry("ledger-restored", FoundingProgram::restored),
            Map.entry("ledger-compressed", StateProgram::compressed),
            Map.entry("ledger-disk", StateProgram::disk),
            Map.entry("backup-disk", StateProgram::diskBackup),
            Map.entry("accounts", StateProgram::accounts),
            Map.entry("shedlock", StateProgram::shedLock),
            Map.entry("parcels-seals", ParcelsProgram.directories(ParcelsProgram::seals)),
            Map.entry("parcels-effects", ParcelsProgram.directories(ParcelsProgram::effects)),
            Map.entry("parcels-migrated", ParcelsProgram.directories(ParcelsProgram::migrated)),
            Map.entry("parcels-migrating", Version5Program::stoppedMigration),
            Map.entry("parcels-effects-backup", ParcelsProgram.backups(ParcelsProgram::effects)),
            Map.entry("parcels-migrated-backup", ParcelsProgram.backups(ParcelsProgram::migrated)),
            Map.entry("parcels-migrating-backup", ParcelsProgram.backups(ParcelsProgram::migrating)),
            Map.entry("partitions", PartitionsProgram::directories),
            Map.entry("partitions-backup", PartitionsProgram::backup),
            Map.entry("partitions-paused", Version5Program::pausedPartitions),
            Map.entry("fees", Version5Program::fees),
            Map.entry("archive", Version5Program::archive),
            Map.entry("migration-running", Version5Program::runningMigration),
            Map.entry("histories", HistoriesProgram::write),
            Map.entry("kv-partitions", KeyValueProgram::partitions),
            Map.entry("etcd", EtcdProgram::write),
            Map.entry("keys", PaymentsProgram::keys),
            Map.entry("keys-stream", PaymentsProgram::keysInStream),
            Map.entry("accounts-keyed", PaymentsProgram::accounts),
            Map.entry("erased", PaymentsProgram::erased),
            Map.entry("standbys", SitesProgram::standbys),
            Map.entry("takeover", SitesProgram::takeOver));

    private WriteSamples() {}

    /** Fills the directory of a sample and records what it must contain. */
    interface Program {
        void write(Draft draft) throws Exception;
    }

    /** Takes a directory to work in and one for the archives. Writes the archives that are missing. */
    public static void main(String[] args) throws Exception {
        run(WriteSamples.class, PROGRAMS, args);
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
        long deadline = System.nanoTime() + Cluster.TIMEOUT.toNanos();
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
