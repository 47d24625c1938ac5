// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.service;

import java.util.Locale;

/** The requests of a turn. */
enum Mix {
    TRANSFERS_ZIPFIAN(0),
    TRANSFERS_UNIFORM(0),
    HALF_READS_ZIPFIAN(50),
    HALF_READS_UNIFORM(50),
    MOSTLY_READS_ZIPFIAN(95),
    MOSTLY_READS_UNIFORM(95),
    PAYMENTS_ZIPFIAN(0),
    PAYMENTS_UNIFORM(0),

    /** Transfers, while the leader takes a snapshot. */
    SNAPSHOT_ZIPFIAN(0),

    /** Transfers during the first minute after all nodes were started again. */
    RESTART_UNIFORM(0),

    // These run on the SlowDisk.
    SLOW_TRANSFERS_UNIFORM(0),
    SLOW_PAYMENTS_UNIFORM(0),
    SLOW_MOSTLY_READS_UNIFORM(95),

    /** A follower is killed, and replays the transfers since its last snapshot. */
    SLOW_REPLAY_UNIFORM(0);

    /** pgbench needs an exponent above 1. */
    static final double ZIPF_EXPONENT = 1.001;

    /** If it is above 0, the other requests update one account. */
    final int readPercent;

    Mix(int readPercent) {
        this.readPercent = readPercent;
    }

    static Mix named(String word) {
        return valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean isUniform() {
        return name().endsWith("UNIFORM");
    }

    boolean isPayments() {
        return name().contains("PAYMENTS");
    }

    /** The new JVMs would be cold in the next turns, so run such a mix alone. */
    boolean startsJvms() {
        return this == RESTART_UNIFORM || this == SLOW_REPLAY_UNIFORM;
    }

    boolean isSlow() {
        return name().startsWith("SLOW");
    }
}
