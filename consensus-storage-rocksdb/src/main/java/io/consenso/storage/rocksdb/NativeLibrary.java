// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import io.consenso.Internal;
import io.consenso.spi.ProtobufVersion;
import io.consenso.storage.rocksdb.UnusableStorageException.Kind;
import io.consenso.storage.rocksdb.internal.file.Diagnosis;
import io.consenso.storage.rocksdb.internal.file.NativeUnpacker;
import io.consenso.storage.rocksdb.internal.file.Refusals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.rocksdb.RocksDB;

/**
 * Loads the native library of RocksDB. RocksDB unpacks it into a new temporary file and deletes this only at a normal
 * exit, so each killed process would leave 17 MB. {@link NativeUnpacker} deletes it as soon as it is loaded.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class NativeLibrary {
    /** RocksDB 11.0 takes the tables of Consenso 0.1 to 0.3 for damaged, so a repair would delete intact data. */
    private static final RocksDB.Version OLDEST = new RocksDB.Version((byte) 11, (byte) 1, (byte) 1);

    private NativeLibrary() {}

    /** Loads the library, and checks its version and that of Protocol Buffers. Call this before any write. */
    public static void require(Path directory) throws UnusableStorageException {
        ProtobufVersion.require();
        try {
            NativeUnpacker.tryLoad(List.of(directory));
            RocksDB.loadLibrary();
            requireSupported(directory, RocksDB.rocksdbVersion());
        } catch (RuntimeException | LinkageError e) {
            throw notLoaded(directory, e);
        }
    }

    static void requireSupported(Path directory, RocksDB.Version found) throws UnusableStorageException {
        if (Arrays.compare(numbers(found), numbers(OLDEST)) < 0) {
            throw Refusals.of(
                    Kind.WRONG_ROCKSDB,
                    directory,
                    "the class path has RocksDB " + found + ", but Consenso needs " + OLDEST + " or newer");
        }
    }

    private static int[] numbers(RocksDB.Version version) {
        return new int[] {version.getMajor(), version.getMinor(), version.getPatch()};
    }

    static UnusableStorageException notLoaded(Path directory, Throwable failure) {
        String problem = "the native library of RocksDB cannot be loaded: " + failure;
        if (failure instanceof IllegalCallerException) {
            String module = Objects.requireNonNullElse(RocksDB.class.getModule().getName(), "ALL-UNNAMED");
            return new UnusableStorageException(
                    Kind.NOT_PERMITTED,
                    directory,
                    problem + "; start the JVM with --enable-native-access=" + module,
                    failure);
        }
        // The dynamic linker says this about a file system that is mounted with noexec.
        Kind kind = problem.contains("failed to map segment") ? Kind.NOT_PERMITTED : Diagnosis.kind(failure);
        if (kind == Kind.IO_ERROR && !(failure.getCause() instanceof IOException)) {
            return new UnusableStorageException(Kind.WRONG_ROCKSDB, directory, problem, failure);
        }
        return new UnusableStorageException(
                kind,
                directory,
                problem + "; set ROCKSDB_SHAREDLIB_DIR to a directory that allows writing and executing",
                failure);
    }

    public static void load() {
        NativeUnpacker.tryLoad(List.of());
        RocksDB.loadLibrary();
    }
}
