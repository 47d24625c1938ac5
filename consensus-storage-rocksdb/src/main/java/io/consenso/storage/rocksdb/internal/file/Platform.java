// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.file;

import java.nio.file.OpenOption;

/** The differences between operating systems in syncing and locking files. RocksDB handles them itself for its files. */
public enum Platform {
    /** Linux, and any system that is not named here. Each sync and each write with {@code O_DSYNC} flushes the drive. */
    LINUX,

    /**
     * {@code fsync}, {@code msync} and {@code O_DSYNC} leave the data in the cache of the drive. Only {@code F_FULLFSYNC}
     * flushes it, and the JDK calls that only in the {@code force} of a channel.
     */
    MAC_OS,

    /**
     * The JDK cannot open a directory as a channel. A write with {@code DSYNC} may stay in the cache of the drive. An
     * open file can prevent that it, or its directory, is renamed or deleted.
     */
    WINDOWS;

    private static volatile Platform current = named(System.getProperty("os.name", ""));

    /** Returns the platform for a value of the property {@code os.name}. */
    static Platform named(String name) {
        if (name.startsWith("Mac") || name.startsWith("Darwin")) {
            return MAC_OS;
        }
        return name.startsWith("Windows") ? WINDOWS : LINUX;
    }

    public static Platform current() {
        return current;
    }

    /** Makes this JVM use the calls of another platform, for tests. Returns the former one. */
    static Platform use(Platform next) {
        Platform former = current;
        current = next;
        return former;
    }

    /** Returns the option for {@code O_DIRECT}. It is found by name, because javac always warns about its class. */
    public static OpenOption directIo() {
        try {
            return (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the Java runtime needs the module jdk.unsupported", e);
        }
    }

    public boolean flushesOnlyByForce() {
        return this != LINUX;
    }

    public boolean syncsDirectories() {
        return this != WINDOWS;
    }

    /** Returns whether a file can always be renamed or deleted while it is open. */
    public boolean movesOpenFiles() {
        return this != WINDOWS;
    }

    /** Returns whether a process loses its lock on a file when it closes any descriptor of that file. */
    public boolean hasPosixLocks() {
        return this != WINDOWS;
    }
}
