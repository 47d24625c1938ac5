// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.microbenchmark;

import io.consenso.Bytes;
import io.consenso.runtime.internal.digest.RunningDigest;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Adds to the running digest what a put of 128 bytes into a table adds: the table, the key, the value and the reply. */
@Fork(1)
@Warmup(time = 1)
@Measurement(time = 1)
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class Digest {
    private final RunningDigest digest = new RunningDigest();
    private final Bytes table = Bytes.ofUtf8("+rows");
    private final Bytes key = Bytes.ofLong(1);
    private final Bytes value = Bytes.wrap(new byte[120]);
    private final Bytes reply = Bytes.ofLong(0);

    @Benchmark
    public long put() {
        digest.add(table);
        digest.add(key);
        digest.add(value);
        digest.add(reply);
        return digest.mark();
    }
}
