// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Reads counters of Linux. On other systems they are 0 or empty. */
public final class MachineCounters {
    private static final int FLUSHES = 18;
    private static final int STOLEN_TICKS = 8;
    private static final double TICKS_PER_SECOND = 100;

    private MachineCounters() {}

    /** Returns the number of flushes of all disks. A system whose acknowledged writes are on disk causes many. */
    public static long diskFlushes() throws IOException {
        return sum(lines("/proc/diskstats").stream(), FLUSHES);
    }

    /** Returns how long a processor of this virtual machine has waited for its host, on average. */
    public static double stolenSeconds() throws IOException {
        long ticks = sum(lines("/proc/stat").stream().limit(1), STOLEN_TICKS);
        return ticks / TICKS_PER_SECOND / Runtime.getRuntime().availableProcessors();
    }

    /** Returns how many bytes a process has sent to disks. */
    public static OptionalLong writtenBytes(ProcessHandle process) throws IOException {
        String name = "write_bytes: ";
        return lines("/proc/" + process.pid() + "/io").stream()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> Long.parseLong(line.substring(name.length())))
                .findFirst();
    }

    private static List<String> lines(String file) throws IOException {
        return Files.isReadable(Path.of(file)) ? Files.readAllLines(Path.of(file)) : List.of();
    }

    private static long sum(Stream<String> lines, int column) {
        return lines.map(line -> line.trim().split(" +", -1))
                .filter(fields -> fields.length > column)
                .mapToLong(fields -> Long.parseLong(fields[column]))
                .sum();
    }
}
