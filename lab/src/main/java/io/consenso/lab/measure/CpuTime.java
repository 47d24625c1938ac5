// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.measure;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Measures the CPU time of JVMs from its creation on. Only Linux tells the shares of the compiler and the collector;
 * elsewhere they are 0. The time of a thread that has ended counts as work.
 */
public final class CpuTime {
    private static final Pattern COMPILER = Pattern.compile("C[12] Compiler.*");
    private static final Pattern COLLECTOR = Pattern.compile("(GC |G1 |VM Thread).*");
    private static final int USER_TICKS = 11;
    private static final long NANOS_PER_TICK = 10_000_000;

    private final List<ProcessHandle> processes;
    private final Map<Path, ThreadTime> threadsBefore;
    private final long totalBefore;

    /**
     * The time of all threads.
     *
     * @param workNanos without the compiler, whose work ends in a long run
     * @param collectorNanos the part of the work that is garbage collection
     */
    public record Used(long workNanos, long collectorNanos, long compilerNanos) {}

    record ThreadTime(String name, long nanos) {
        /** Reads the file {@code stat} of a thread. A name may contain spaces and brackets. */
        static ThreadTime parse(String stat) {
            int end = stat.lastIndexOf(')');
            String[] fields = stat.substring(end + 2).split(" ", -1);
            long ticks = Long.parseLong(fields[USER_TICKS]) + Long.parseLong(fields[USER_TICKS + 1]);
            return new ThreadTime(stat.substring(stat.indexOf('(') + 1, end), ticks * NANOS_PER_TICK);
        }
    }

    public CpuTime(List<ProcessHandle> processes) throws IOException {
        this.processes = processes;
        threadsBefore = threads();
        totalBefore = total();
    }

    public static CpuTime ofThisProcess() throws IOException {
        return new CpuTime(List.of(ProcessHandle.current()));
    }

    /** Returns whether the operating system tells the share of the compiler. */
    public boolean knowsCompiler() {
        return !threadsBefore.isEmpty();
    }

    public Used used() throws IOException {
        long total = total() - totalBefore;
        Map<Path, ThreadTime> threads = threads();
        long compiler = usedBy(COMPILER, threads);
        return new Used(Math.max(0, total - compiler), usedBy(COLLECTOR, threads), compiler);
    }

    private long usedBy(Pattern names, Map<Path, ThreadTime> threads) {
        long nanos = 0;
        for (Map.Entry<Path, ThreadTime> thread : threads.entrySet()) {
            if (names.matcher(thread.getValue().name()).matches()) {
                ThreadTime before = threadsBefore.get(thread.getKey());
                nanos += thread.getValue().nanos() - (before == null ? 0 : before.nanos());
            }
        }
        return nanos;
    }

    private long total() {
        return processes.stream()
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .mapToLong(Duration::toNanos)
                .sum();
    }

    private Map<Path, ThreadTime> threads() throws IOException {
        Map<Path, ThreadTime> threads = new HashMap<>();
        for (ProcessHandle process : processes) {
            Path tasks = Path.of("/proc", String.valueOf(process.pid()), "task");
            try (Stream<Path> found = Files.isDirectory(tasks) ? Files.list(tasks) : Stream.empty()) {
                found.forEach(task -> read(task, threads));
            }
        }
        return threads;
    }

    private static void read(Path task, Map<Path, ThreadTime> threads) {
        try {
            threads.put(task, ThreadTime.parse(Files.readString(task.resolve("stat"), ISO_8859_1)));
        } catch (IOException _) {
            // The thread has ended.
        }
    }
}
