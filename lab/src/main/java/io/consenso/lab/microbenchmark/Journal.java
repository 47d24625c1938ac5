// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.microbenchmark;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.PeerId;
import io.consenso.examples.DirectoryTree;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.RocksStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullUnmarked;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** Appends an entry to the log and waits until it is on disk. The data is in the working directory. */
@Fork(1)
@Warmup(time = 1)
@Measurement(time = 1)
@State(Scope.Thread)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@NullUnmarked // JMH fills the fields
public class Journal {
    private static final int ENTRIES_KEPT = 10_000;

    @Param({"128", "8192"})
    public int bytes;

    private Path directory;
    private Storage storage;
    private Bytes payload;
    private long index;

    @Setup
    public void open() throws IOException {
        directory = Files.createTempDirectory(Path.of(""), "journal");
        storage = RocksStorage.at(directory).open(PeerId.of("a"));
        storage.log("bench");
        payload = Bytes.wrap(new byte[bytes]);
    }

    /** Also compacts the log at times, as a replica does. */
    @Benchmark
    public void append() throws IOException {
        index++;
        Optional<LogPosition> compactTo = index % ENTRIES_KEPT == 0
                ? Optional.of(new LogPosition(index - ENTRIES_KEPT / 2, 1))
                : Optional.empty();
        storage.write(List.of(new Storage.GroupBatch(
                "bench",
                new Log.Batch(
                        Optional.empty(),
                        OptionalLong.empty(),
                        List.of(new Entry(index, 1, Entry.Kind.COMMANDS, payload)),
                        compactTo))));
    }

    @TearDown
    public void delete() throws IOException {
        storage.close();
        DirectoryTree.delete(directory);
    }
}
