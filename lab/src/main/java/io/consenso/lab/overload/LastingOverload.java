// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.overload;

import io.consenso.client.ClientOptions;
import io.consenso.engine.EngineFactory;
import io.consenso.lab.overload.MixedLoad.Request;
import io.consenso.lab.overload.OpenLoad.Call;
import io.consenso.lab.overload.Testbed.Speeds;
import io.consenso.runtime.ReplicaOptions;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.IntStream;

/** Loads of twice the capacity of the state machine. The measurement leaves out the time in which the queues fill. */
enum LastingOverload {
    COMMANDS("commands on the leader", 40, 30, 60),
    CLIENT("commands of a remote client", 40, 30, 60),
    QUERIES("queries", 40, 25, 50),
    STEADY("steady overload", 40, 30, 200),
    BURSTS("periodic bursts", 40, 30, 70),
    COSTLY("rare costly commands", 200, 30, 70);

    private static final long SECOND = 1_000_000_000;
    private static final long COST_NANOS = 50_000_000;

    private final String title;
    private final int perSecond;
    private final int fromSeconds;
    private final int toSeconds;

    LastingOverload(String title, int perSecond, int fromSeconds, int toSeconds) {
        this.title = title;
        this.perSecond = perSecond;
        this.fromSeconds = fromSeconds;
        this.toSeconds = toSeconds;
    }

    private Request draw(int number, Random random) {
        long at = random.nextLong(toSeconds * SECOND);
        return switch (this) {
            case COMMANDS, STEADY -> new Request(at, 0, false, 128, COST_NANOS);
            case CLIENT -> new Request(at, MixedLoad.MEMBERS, false, 128, COST_NANOS);
            case QUERIES ->
                new Request(at, 0, true, 128, (long) (-StrictMath.log(1 - random.nextDouble()) * COST_NANOS));
            case BURSTS -> new Request(5 * SECOND * (number / (5 * perSecond)), 0, false, 128, COST_NANOS);
            case COSTLY ->
                new Request(
                        at, number % MixedLoad.MEMBERS, false, 128, random.nextInt(100) == 0 ? 900_000_000 : 1_000_000);
        };
    }

    /** Returns a row of the benchmark. Goodput is the share of the time that is spent on requests that succeed. */
    String measure(EngineFactory<?> engine) {
        Random random = new Random(1);
        MixedLoad load = new MixedLoad(
                Speeds.ofLink(1, 10_000),
                Duration.ofMillis(1),
                Duration.ZERO,
                IntStream.range(0, perSecond * toSeconds)
                        .mapToObj(number -> draw(number, random))
                        .toList());
        ReplicaOptions members = ReplicaOptions.builder().servesClients(true).build();
        List<Call> successes =
                load.run(engine, 1, members, ClientOptions.defaults(), OpenLoad.TIMEOUT.plusSeconds(2)).stream()
                        .filter(Call::succeeded)
                        .toList();
        double[] seconds = successes.stream()
                .filter(call -> call.beganNanos() >= fromSeconds * SECOND)
                .mapToDouble(call -> (double) (call.endedNanos() - call.beganNanos()) / SECOND)
                .sorted()
                .toArray();
        double workNanos = successes.stream()
                .filter(call -> call.endedNanos() >= fromSeconds * SECOND && call.endedNanos() < toSeconds * SECOND)
                .mapToDouble(call -> (double) load.requests().get(call.number()).costNanos())
                .sum();
        return String.format(
                Locale.ROOT,
                "twice the capacity, %s: median success %.2f s; goodput %.0f %%",
                title,
                seconds.length == 0 ? Double.NaN : seconds[seconds.length / 2],
                100 * workNanos / SECOND / (toSeconds - fromSeconds));
    }
}
