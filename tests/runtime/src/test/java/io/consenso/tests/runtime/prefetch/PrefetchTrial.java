// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.prefetch;

import io.consenso.testkit.trial.Trial;
import io.consenso.testkit.trial.Workload.Request;
import io.consenso.tests.runtime.fixture.Protocol;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/** Prefetches rows, idempotency keys and timers under every fault. The check for data races runs it too. */
final class PrefetchTrial {
    private static final List<String> VERBS =
            List.of("add", "add", "get", "follow", "code", "shelf", "range", "soon", "lease", "cancel");

    /** Only about half of all runs have slow reads. */
    private static final int RUNS_MAX = 20;

    private PrefetchTrial() {}

    /** Runs trials that follow from this seed, until one of them has prefetched. */
    static void run(Protocol protocol, long seed) {
        var hints = new AtomicLong();
        var starts = new AtomicInteger();
        Trial<Catalog> trial = Trial.of(protocol.engine(Protocol.ELECTION_TIMEOUT), () -> {
                    var catalog = new Catalog();
                    // The members have no row cache, a tiny one or a large one.
                    catalog.memoryBytes = List.of(1L, 2L, 64L).get(starts.getAndIncrement() % 3) << 20;
                    catalog.hint = (command, rows) -> {
                        hints.incrementAndGet();
                        Catalog.nameRows(command, rows);
                    };
                    return catalog;
                })
                .replicas(3)
                .clients(4)
                .faultyFor(Duration.ofSeconds(8))
                .workload((random, _) -> Request.command("", Catalog.SCHEMA, command(random)));
        for (int run = 0; hints.get() == 0; run++) {
            if (run == RUNS_MAX) {
                throw new AssertionError("no run has prefetched");
            }
            var _ = trial.runOnce(seed * RUNS_MAX + run);
        }
    }

    private static String command(RandomGenerator random) {
        int id = random.nextInt(8) + 512 * random.nextInt(2);
        return VERBS.get(random.nextInt(VERBS.size())) + " " + id
                + (random.nextBoolean() ? "" : " key" + random.nextLong());
    }
}
