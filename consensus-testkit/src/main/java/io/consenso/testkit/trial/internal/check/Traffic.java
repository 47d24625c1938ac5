// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import static io.consenso.runtime.internal.wire.Envelope.Kind.ASLEEP;
import static io.consenso.runtime.internal.wire.Envelope.Kind.FORWARD;
import static io.consenso.runtime.internal.wire.Envelope.Kind.SNAPSHOT_REQUEST;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.testkit.trial.internal.environment.Environment;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Counts frames of the runtime. */
public final class Traffic implements FrameFilter {
    /** Each transfer repeats a few requests before it has measured the round trip. */
    private static final int EARLY_REPETITIONS = 30;

    private final LongSupplier clock;
    private final long roundTripNanos;
    private final Map<Request, Long> requestedAt = new HashMap<>();
    private long requests;
    private long repeatedEarly;
    private long slept;
    private boolean losesForward;

    private record Request(String group, PeerId to, Bytes frame) {}

    public Traffic(LongSupplier clock, Duration roundTripMin) {
        this.clock = clock;
        roundTripNanos = roundTripMin.toNanos();
    }

    @Override
    public Verdict decide(PeerId from, PeerId to, String group, Bytes frame) {
        if (ASLEEP.isOf(frame)) {
            slept++;
        } else if (SNAPSHOT_REQUEST.isOf(frame)) {
            requested(new Request(group, to, frame));
        } else if (FORWARD.isOf(frame) && losesForward && group.equals(Environment.FIRST_GROUP)) {
            losesForward = false;
            return Verdict.DROP;
        }
        return Verdict.DELIVER;
    }

    /** Drops the next commands that a follower sends to the leader. */
    public void loseNextForward() {
        losesForward = true;
    }

    private void requested(Request request) {
        long now = clock.getAsLong();
        Long before = requestedAt.put(request, now);
        if (before != null && now - before < roundTripNanos) {
            repeatedEarly++;
        } else {
            requests++;
        }
    }

    /** Returns how often a replica has gone to sleep. */
    public long slept() {
        return slept;
    }

    /** Returns an error if many pieces of snapshots were requested again before an answer could arrive. */
    public Optional<String> excessRepetitions() {
        return repeatedEarly > EARLY_REPETITIONS + requests / 2
                ? Optional.of("pieces of snapshots are requested again within a round trip: " + repeatedEarly + " of "
                        + requests)
                : Optional.empty();
    }
}
