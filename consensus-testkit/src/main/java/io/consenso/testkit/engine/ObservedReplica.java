// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.engine.EngineFactory;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The observations of one replica since its last start, and the few values that are kept across restarts. */
final class ObservedReplica {
    final PeerId self;
    final int life;
    private final String name;
    final Map<Long, Bytes> proposals = new HashMap<>();
    final Map<Long, Long> reads = new HashMap<>();
    /** The membership at the last poll. */
    Membership membership;

    long snapshotIndex;
    long lostTo;
    long epochLed;
    long epoch;
    long commit;
    long now;
    long batch;
    int idlePolls;
    boolean hasInput = true;

    ObservedReplica(PeerId self, @Nullable ObservedReplica before, EngineFactory.Boot boot) {
        this.self = self;
        life = before == null ? 1 : before.life + 1;
        name = self + " in life " + life;
        lostTo = before == null ? 0 : before.lostTo;
        epochLed = before == null ? 0 : before.epochLed;
        now = boot.nowNanos();
        snapshotIndex = boot.snapshot().map(SnapshotMeta::index).orElse(0L);
        membership = boot.snapshot().map(SnapshotMeta::membership).orElse(boot.initial());
    }

    String name() {
        return name;
    }

    @Override
    public String toString() {
        return name() + " epoch " + epoch + " commit " + commit + " snapshot " + snapshotIndex;
    }
}
