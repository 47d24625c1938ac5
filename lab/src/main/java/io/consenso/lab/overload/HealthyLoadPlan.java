// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.overload;

import io.consenso.lab.overload.MixedLoad.Request;
import io.consenso.lab.overload.Testbed.Speeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * What a seed of {@link HealthyLoadTrial} draws.
 *
 * @param fill how much of the time until its deadline the unluckiest request should wait at the bottleneck
 */
record HealthyLoadPlan(
        Bottleneck limit,
        int timeoutMillis,
        int clientTimeoutMillis,
        int roundTripMillis,
        int clientRoundTripMillis,
        int syncMillis,
        double fill,
        List<Source> sources) {
    /** The work of an ordinary request. It is also its length if links or disks are the limit. */
    private static final int WORK = 5_000;

    enum Shape {
        BURST,
        STEADY,
        BACKGROUND
    }

    /** The requests of one sender. With {@code hasCostly}, one in 50 has 20 times the work. */
    record Source(Shape shape, int sender, boolean isQuery, int count, int work, boolean hasCostly) {
        static Source draw(Shape shape, int sender, RandomGenerator random) {
            return new Source(
                    shape,
                    sender,
                    random.nextInt(4) == 0,
                    shape == Shape.BACKGROUND ? random.nextInt(10, 60) : random.nextInt(60, 500),
                    shape == Shape.BACKGROUND
                            ? oneOf(random, WORK, WORK / 10, WORK / 50)
                            : oneOf(random, WORK, WORK, WORK, WORK / 10),
                    random.nextInt(4) == 0);
        }
    }

    static HealthyLoadPlan draw(RandomGenerator random) {
        int timeout = oneOf(random, 1_000, 3_000, 10_000, 10_000);
        int clientTimeout = oneOf(random, timeout, timeout, 1_000);
        List<Source> sources = new ArrayList<>();
        for (int i = oneOf(random, 1, 1, 2, 3); i > 0; i--) {
            sources.add(Source.draw(
                    random.nextBoolean() ? Shape.BURST : Shape.STEADY, random.nextInt(MixedLoad.SENDERS), random));
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            int sender = oneOf(random, sources.getFirst().sender(), random.nextInt(MixedLoad.SENDERS));
            sources.add(Source.draw(Shape.BACKGROUND, sender, random));
        }
        return new HealthyLoadPlan(
                List.of(Bottleneck.APPLY, Bottleneck.APPLY, Bottleneck.LINK, Bottleneck.DISK)
                        .get(random.nextInt(4)),
                timeout,
                clientTimeout,
                oneOf(random, 1, 1, 30, 80),
                oneOf(random, 1, 30, 150, 150),
                oneOf(random, 1, 1, 1, clientTimeout / 50, clientTimeout / 10),
                random.nextInt(50, 90) / 100.0,
                List.copyOf(sources));
    }

    private static int oneOf(RandomGenerator random, int... values) {
        return values[random.nextInt(values.length)];
    }

    long timeoutNanos(int sender) {
        return 1_000_000L * (sender < MixedLoad.MEMBERS ? timeoutMillis : clientTimeoutMillis);
    }

    /** Draws the arrivals, and chooses the lowest capacity at which they keep within the fill. */
    MixedLoad load(RandomGenerator random) {
        long spanNanos = 1_000_000L * (2_000 + random.nextInt(timeoutMillis / 2, 2 * timeoutMillis));
        // Until the capacity is known, the cost is the work.
        List<Request> drawn = new ArrayList<>();
        for (Source source : sources) {
            long burstAt = random.nextLong(spanNanos / 2);
            for (int i = 0; i < source.count(); i++) {
                int work = source.work() * (source.hasCostly() && random.nextInt(50) == 0 ? 20 : 1);
                boolean isLong = limit != Bottleneck.APPLY && !source.isQuery();
                long at = source.shape() == Shape.BURST ? burstAt : random.nextLong(spanNanos);
                drawn.add(new Request(
                        at,
                        source.sender(),
                        source.isQuery(),
                        isLong ? work : 64,
                        isLong || limit == Bottleneck.APPLY ? work : 0));
            }
        }
        drawn.sort(Comparator.comparingLong(Request::atNanos));
        int capacity = 5;
        while (!fits(drawn, capacity)) {
            capacity += 1 + capacity / 50;
        }
        Speeds speeds = limit.speeds(roundTripMillis, capacity, WORK);
        long applyNanos = speeds.apply().toNanos();
        return new MixedLoad(
                new Speeds(speeds.roundTrip(), speeds.linkBytesPerSecond(), speeds.diskBytesPerSecond(), Duration.ZERO),
                Duration.ofMillis(clientRoundTripMillis),
                Duration.ofMillis(syncMillis),
                drawn.stream()
                        .map(each -> new Request(
                                each.atNanos(),
                                each.sender(),
                                each.isQuery(),
                                each.bytes(),
                                each.costNanos() * applyNanos / WORK))
                        .toList());
    }

    /** Models the group as one queue. This only steers the seeds towards the capacity, and judges nothing. */
    private boolean fits(List<Request> drawn, int capacity) {
        double pathNanos = 1e6 * (clientRoundTripMillis + 2 * roundTripMillis + 3 * syncMillis);
        double freeAt = 0;
        for (Request each : drawn) {
            double at = (double) each.atNanos();
            freeAt = Math.max(freeAt, at) + 1e9 * (double) each.costNanos() / WORK / capacity;
            if (freeAt - at > fill * ((double) timeoutNanos(each.sender()) - pathNanos)) {
                return false;
            }
        }
        return true;
    }
}
