// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.overload;

import io.consenso.client.ClientOptions;
import io.consenso.engine.EngineFactory;
import io.consenso.lab.overload.OpenLoad.Call;
import io.consenso.runtime.ReplicaOptions;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Checks that a healthy load is never refused. Thread-safe.
 *
 * <p>Each load first runs with timeouts and pending limits that it cannot reach, so nothing is shed. It is healthy if
 * every request succeeds within nine tenths of its real timeout. The last tenth allows for the different course of the
 * second run, which has the real timeouts and the default limits. There, every request of a healthy load must succeed,
 * with the exception that the manual makes: a load that needs most of its timeout may lose a few requests.
 *
 * <p>Send windows still hold commands back in the first run, as far as their size does not depend on the timeout. A
 * burst that exceeds the first window takes some more round trips, so a few healthy loads may count as unhealthy.
 */
public final class HealthyLoadTrial {
    private static final double HEALTHY = 0.9;
    private static final double NEAR_CAPACITY = 0.6;
    private static final double MOST_OF_TIMEOUT = 0.5;
    private static final double FEW_REQUESTS = 0.03;
    private static final Duration UNREACHED = Duration.ofMinutes(20);

    private final AtomicInteger runs = new AtomicInteger();
    private final AtomicInteger healthy = new AtomicInteger();
    private final AtomicInteger nearCapacity = new AtomicInteger();
    private final AtomicInteger withLosses = new AtomicInteger();

    /**
     * Runs one seed, and returns whether its load is healthy. Throws {@link AssertionError} with what the seed has drawn
     * if a healthy load loses more requests than it may.
     */
    public boolean run(EngineFactory<?> engine, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        HealthyLoadPlan plan = HealthyLoadPlan.draw(random);
        MixedLoad load = plan.load(random);
        Duration timeout = Duration.ofMillis(plan.timeoutMillis());
        ReplicaOptions.Builder members =
                ReplicaOptions.builder().servesClients(true).requestTimeout(timeout);
        ReplicaOptions real = members.build();
        ClientOptions clients =
                ClientOptions.defaults().withRequestTimeout(Duration.ofMillis(plan.clientTimeoutMillis()));
        int count = load.requests().size();

        List<Call> unshed = load.run(
                engine,
                seed,
                members.requestTimeout(UNREACHED).pendingMax(1 << 20, 1L << 30).build(),
                clients.withRequestTimeout(UNREACHED).withPendingMax(1 << 20, 1L << 30),
                timeout);
        unshed.forEach(call -> {
            if (!call.succeeded()) {
                throw new AssertionError("fails without any limit: " + call + System.lineSeparator() + "  " + plan);
            }
        });
        double used = unshed.stream()
                .mapToDouble(call ->
                        (double) (call.endedNanos() - call.beganNanos()) / (double) plan.timeoutNanos(call.caller()))
                .reduce(0, Math::max);
        runs.incrementAndGet();
        if (unshed.size() < count || used > HEALTHY) {
            return false;
        }
        healthy.incrementAndGet();
        nearCapacity.addAndGet(used > NEAR_CAPACITY ? 1 : 0);

        List<Call> calls = load.run(engine, seed, real, clients, timeout.plusSeconds(2));
        long failed = count - calls.stream().filter(Call::succeeded).count();
        withLosses.addAndGet(failed > 0 ? 1 : 0);
        if (failed > (used > MOST_OF_TIMEOUT ? Math.ceil(FEW_REQUESTS * count) : 0)) {
            throw new AssertionError("healthy load: " + failed + " of " + count
                    + " requests fail, but without shedding they need at most "
                    + Math.round(100 * used) + " % of their timeout; the first is "
                    + calls.stream().filter(call -> !call.succeeded()).limit(1).toList()
                    + System.lineSeparator() + "  " + plan + ", " + load.speeds());
        }
        return true;
    }

    /** Returns how many healthy loads so far have lost any request. */
    int withLosses() {
        return withLosses.get();
    }

    /** Returns how many loads so far were healthy, and how many of those were near the capacity. */
    public String summary() {
        return healthy + " of " + runs + " loads were healthy; " + nearCapacity + " of those needed over "
                + Math.round(100 * NEAR_CAPACITY) + " % of a timeout; " + withLosses + " lost requests";
    }
}
