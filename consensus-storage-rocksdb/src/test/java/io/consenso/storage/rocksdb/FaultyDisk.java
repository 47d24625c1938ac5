// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Assumptions;
import org.rocksdb.util.Environment;

/**
 * Starts processes whose file calls go through {@code src/test/native/faultydisk.c}. RocksDB's Java API does not
 * support custom file systems. The library replaces functions of the C library, so it affects RocksDB's native code and
 * the JDK.
 */
public final class FaultyDisk {
    /** The exit code of a process after a simulated power failure. */
    static final int POWER_FAILED = 99;

    private final Path library;
    private final Path natives;
    private final boolean isCopied;
    private final List<String> jvmFlags;

    private FaultyDisk(Path library, Path natives, boolean isCopied, List<String> jvmFlags) {
        this.jvmFlags = jvmFlags;
        this.isCopied = isCopied;
        this.library = library;
        this.natives = natives;
    }

    /**
     * Compiles the library. Skips the test if the system is not Linux or has no C compiler. In CI, a Linux system
     * without a compiler is a failure.
     */
    public static FaultyDisk require() throws IOException, InterruptedException {
        boolean isLinux = System.getProperty("os.name").equals("Linux");
        Assumptions.assumeTrue(isLinux, "storage faults below RocksDB need Linux (LD_PRELOAD): skipped");
        boolean hasCompiler = hasCompiler();
        if (!hasCompiler && System.getenv("CI") != null) {
            throw new AssertionError("no C compiler 'cc': in CI the tests of storage faults must run");
        }
        Assumptions.assumeTrue(hasCompiler, "storage faults below RocksDB need a C compiler 'cc': skipped");
        return compile();
    }

    /** Returns a disk on which nothing is synced that a process finds in its directory. */
    FaultyDisk afterCopy() {
        return new FaultyDisk(library, natives, true, jvmFlags);
    }

    /** Returns a disk whose processes start with these flags of the JVM. */
    FaultyDisk withJvmFlags(String... flags) {
        return new FaultyDisk(library, natives, isCopied, List.of(flags));
    }

    private static boolean hasCompiler() throws InterruptedException {
        try {
            return run(List.of("cc", "--version")) == 0;
        } catch (IOException _) {
            return false;
        }
    }

    private static synchronized FaultyDisk compile() throws IOException, InterruptedException {
        Path target = Objects.requireNonNull(classes().getParent());
        Path natives = Files.createDirectories(target.resolve("native"));
        Path library = natives.resolve("libfaultydisk.so");
        Path source = target.resolveSibling("src/test/native/faultydisk.c");
        List<String> command = List.of(
                "cc",
                "-shared",
                "-fPIC",
                "-O1",
                "-Wall",
                "-Werror",
                "-o",
                draftOf(library).toString(),
                source.toString(),
                "-ldl",
                "-lpthread");
        if (run(command) != 0) {
            throw new AssertionError("the faulty disk does not compile: " + String.join(" ", command));
        }
        Files.move(draftOf(library), library, StandardCopyOption.ATOMIC_MOVE);
        unpackRocksDb(natives.resolve(Environment.getJniLibraryFileName("rocksdb")));
        return new FaultyDisk(library, natives, false, List.of());
    }

    /** Unpacks the RocksDB library once, so that not every process does it. */
    private static void unpackRocksDb(Path target) throws IOException {
        try (InputStream packed =
                FaultyDisk.class.getResourceAsStream("/" + target.getFileName().toString())) {
            if (packed != null) {
                Files.copy(packed, draftOf(target), StandardCopyOption.REPLACE_EXISTING);
                Files.move(draftOf(target), target, StandardCopyOption.ATOMIC_MOVE);
            }
        }
    }

    /** Another JVM of the same build may write or load the file at the same time. */
    private static Path draftOf(Path file) {
        return file.resolveSibling(
                file.getFileName() + "." + ProcessHandle.current().pid());
    }

    private static Path classes() {
        try {
            return Path.of(FaultyDisk.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private static int run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        return process.waitFor();
    }

    /**
     * The result of a process.
     *
     * @param exit its exit code
     * @param lines the lines that it printed
     * @param report the faults that the faulty disk reported
     */
    public record Outcome(int exit, List<String> lines, List<String> report) {}

    /** Runs the main class until it ends, with a faulty disk for this directory. The directory must be a real path. */
    public Outcome run(Path directory, DiskFault fault, Class<?> main, String... arguments)
            throws IOException, InterruptedException {
        Path removed = directory.resolveSibling(directory.getFileName() + ".removed");
        Path report = directory.resolveSibling(directory.getFileName() + ".report");
        Files.deleteIfExists(report);
        DurableFiles.deleteTree(removed);
        ProcessBuilder builder = new ProcessBuilder(command(main, arguments));
        builder.environment().putAll(fault.environment());
        builder.environment().put("FAULTY_DIR", directory.toString());
        builder.environment().put("FAULTY_COPIED", isCopied ? "1" : "0");
        builder.environment().put("FAULTY_REPORT", report.toString());
        builder.environment().put("LD_PRELOAD", library.toString());
        Process process = builder.redirectErrorStream(true).start();
        List<String> lines = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();
        int exit = process.waitFor();
        DurableFiles.deleteTree(removed);
        return new Outcome(exit, lines, Files.exists(report) ? Files.readAllLines(report) : List.of());
    }

    private List<String> command(Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "-Xmx256m",
                "-Xshare:auto",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Djava.library.path=" + natives,
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
        command.addAll(command.indexOf("-cp"), jvmFlags);
        command.addAll(List.of(arguments));
        return command;
    }
}
