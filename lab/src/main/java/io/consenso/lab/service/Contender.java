// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.service;

import java.util.List;

/** Three processes that store the accounts. */
interface Contender extends AutoCloseable {
    /** The result of a turn. A value that the system does not report is NaN. */
    record Turn(double perSecond, double cpuMicros, double compilerPercent, double p99Millis, double pauseMillis) {}

    /** Starts the processes, opens the accounts that these mixes need, and warms up. */
    void prepare(List<Mix> mixes) throws Exception;

    /** Returns whether it can run this mix. */
    default boolean supports(Mix mix) {
        return true;
    }

    /** Runs one turn, and throws if a request fails. */
    Turn run(Mix mix, double seconds) throws Exception;

    @Override
    void close();
}
