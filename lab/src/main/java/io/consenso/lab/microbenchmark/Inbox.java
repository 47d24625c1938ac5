// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.microbenchmark;

import io.consenso.spi.Host;
import java.util.concurrent.Semaphore;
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

/** Hands inputs to an idle lane such as that of a replica's loop, and waits until all have been processed. */
@Fork(1)
@Warmup(time = 1)
@Measurement(time = 1)
@State(Scope.Thread)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@NullUnmarked // JMH fills the fields
public class Inbox {
    @Param({"1", "64"})
    public int inputs;

    private final Semaphore processed = new Semaphore(0);
    private Host.Lane lane;

    @Setup
    public void open() {
        lane = Host.system().lightLane("inbox");
    }

    @Benchmark
    public void process() throws InterruptedException {
        for (int i = 0; i < inputs; i++) {
            lane.defer(processed::release);
        }
        processed.acquire(inputs);
    }

    @TearDown
    public void close() {
        lane.close();
    }
}
