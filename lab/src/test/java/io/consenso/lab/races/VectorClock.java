// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.races;

import java.util.Arrays;

/** Holds, for each actor of a process, the latest time of that actor that is known to have happened before. */
final class VectorClock {
    private int[] times = {};

    int timeOf(int actor) {
        return actor < times.length ? times[actor] : 0;
    }

    void advance(int actor) {
        grow(actor + 1);
        times[actor]++;
    }

    void join(VectorClock other) {
        grow(other.times.length);
        for (int i = 0; i < other.times.length; i++) {
            times[i] = Math.max(times[i], other.times[i]);
        }
    }

    private void grow(int length) {
        if (times.length < length) {
            times = Arrays.copyOf(times, length);
        }
    }
}
