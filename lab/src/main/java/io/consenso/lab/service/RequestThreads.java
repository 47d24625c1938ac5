// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.service;

import io.consenso.TypedGroup;
import io.consenso.lab.service.Accounts.Answer;
import io.consenso.lab.service.Accounts.Change;
import io.consenso.lab.service.Accounts.Get;
import io.consenso.lab.service.Accounts.Moved;
import java.util.Arrays;
import java.util.Collections;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** The threads of an application server. Each waits for its reply before it makes the next request. */
final class RequestThreads {
    private final TypedGroup<Change, Get, Answer, Moved> group;
    private final int count;
    private final ExecutorService threads;

    /** For each rank, the sum of the zipfian weights up to it. */
    private final double[] weights;

    RequestThreads(TypedGroup<Change, Get, Answer, Moved> group, int count, int rows) {
        this.group = group;
        this.count = count;
        threads = Executors.newFixedThreadPool(count);
        weights = new double[rows];
        double sum = 0;
        for (int rank = 0; rank < rows; rank++) {
            sum += Math.pow(rank + 1, -Mix.ZIPF_EXPONENT);
            weights[rank] = sum;
        }
    }

    /** Makes requests until the time or their number is up. Returns their latencies, in microseconds. */
    Histogram run(Mix mix, long nanos, long requestsMax) throws Exception {
        AtomicLong left = new AtomicLong(requestsMax);
        Recorder latencies = new Recorder(TimeUnit.MINUTES.toMicros(1), 2);
        long end = System.nanoTime() + nanos;
        Callable<Boolean> loop = () -> {
            SplittableRandom random = new SplittableRandom();
            for (long began = System.nanoTime();
                    began - end < 0 && left.decrementAndGet() >= 0;
                    began = System.nanoTime()) {
                request(mix, random).get();
                latencies.recordValue((System.nanoTime() - began) / 1_000);
            }
            return true;
        };
        for (Future<Boolean> thread : threads.invokeAll(Collections.nCopies(count, loop))) {
            thread.get();
        }
        return latencies.getIntervalHistogram();
    }

    private CompletableFuture<Answer> request(Mix mix, SplittableRandom random) {
        int account = account(mix, random);
        String id = Accounts.id(account);
        if (mix.readPercent > 0) {
            return random.nextInt(100) < mix.readPercent
                    ? group.query(new Get(id))
                    : group.propose(new Accounts.Update(id, Accounts.note(random)));
        }
        int other = account(mix, random);
        String to = Accounts.id(other == account ? (account + 1) % weights.length : other);
        return group.propose(
                mix.isPayments()
                        ? new Accounts.Payment(new UUID(random.nextLong(), random.nextLong()).toString(), id, to, 7)
                        : new Accounts.Transfer(id, to, 7));
    }

    private int account(Mix mix, SplittableRandom random) {
        if (mix.isUniform()) {
            return random.nextInt(weights.length);
        }
        int found = Arrays.binarySearch(weights, random.nextDouble(weights[weights.length - 1]));
        long rank = found < 0 ? -found - 1 : found;
        // A large prime scatters the hot accounts over the table.
        return (int) (rank * 2_654_435_761L % weights.length);
    }
}
