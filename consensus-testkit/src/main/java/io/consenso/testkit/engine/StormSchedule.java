// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import io.consenso.engine.EngineFactory;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.Function;

/**
 * Runs a {@link RandomSchedule}.
 *
 * @param <M> the engines' messages
 * @deprecated Use {@link RandomSchedule}.
 */
@Deprecated
public final class StormSchedule<M> {
    private final RandomSchedule<M> schedule;

    public StormSchedule(
            long seed,
            Function<SplittableRandom, EngineFactory<M>> factories,
            Duration timeout,
            ProtocolInvariants<M> protocol) {
        schedule = new RandomSchedule<>(seed, factories, timeout, protocol);
    }

    public void run() {
        schedule.run();
    }
}
