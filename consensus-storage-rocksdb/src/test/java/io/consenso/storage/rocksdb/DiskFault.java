// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The faults of a process that runs on a {@link FaultyDisk}. Immutable: {@code with...} returns a changed copy.
 *
 * @param seed selects which unsynced changes a power failure keeps
 * @param powerAt the change to the directory at which the power fails, counted from 1; 0 for no power failure
 * @param pagesReorder whether the pages of a torn write may reach the disk in any order
 * @param kind which calls fail, and how
 * @param at the first call of that kind to fail, counted from 1
 * @param count how many calls fail from there on
 * @param on only calls on files whose path contains this text fail; empty for all files. If it ends with {@code $}, the
 *     path must end with it
 */
public record DiskFault(long seed, int powerAt, boolean pagesReorder, Kind kind, int at, int count, String on) {
    public static final int ALL = Integer.MAX_VALUE;

    /** A kind of call that fails. */
    public enum Kind {
        NONE,
        /** A sync fails with EIO. The unsynced data is lost but counts as synced, as on Linux. */
        FSYNC,
        /** A write fails with EIO. */
        WRITE,
        /** Writes and the creation of files fail with ENOSPC. */
        NOSPACE,
        /** Writes write fewer bytes than requested, or fail with ENOSPC. */
        SHORT,
        /** A read fails with EIO. */
        READ,
        /** Files and directories cannot be opened, with EMFILE. */
        NOFILE,
        /** The storage's own code throws an {@link OutOfMemoryError}, see {@link io.consenso.tests.fixtures.FailingMemory}. */
        MEMORY,
        /** Files cannot be opened with O_DIRECT, with EINVAL. */
        DIRECT
    }

    public static DiskFault none(long seed) {
        return new DiskFault(seed, 0, false, Kind.NONE, 0, 0, "");
    }

    public DiskFault withPowerAt(int change) {
        return new DiskFault(seed, change, pagesReorder, kind, at, count, on);
    }

    public DiskFault withPagesReorder() {
        return new DiskFault(seed, powerAt, true, kind, at, count, on);
    }

    public DiskFault withFailing(Kind what, int first, int many) {
        return new DiskFault(seed, powerAt, pagesReorder, what, first, many, on);
    }

    public DiskFault withFailingOn(String pathPart) {
        return new DiskFault(seed, powerAt, pagesReorder, kind, at, count, pathPart);
    }

    Map<String, String> environment() {
        Map<String, String> environment = new LinkedHashMap<>();
        environment.put("FAULTY_SEED", Long.toString(seed));
        environment.put("FAULTY_POWER_AT", Integer.toString(powerAt));
        environment.put("FAULTY_PAGES", pagesReorder ? "1" : "0");
        environment.put("FAULTY_KIND", kind.name().toLowerCase(Locale.ROOT));
        environment.put("FAULTY_AT", Integer.toString(at));
        environment.put("FAULTY_COUNT", Integer.toString(count));
        environment.put("FAULTY_ON", on);
        return environment;
    }
}
