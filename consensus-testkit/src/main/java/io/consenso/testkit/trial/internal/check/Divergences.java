// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import io.consenso.Divergence;
import io.consenso.PeerId;
import io.consenso.runtime.ReplicaListener;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Receives the differences that replicas report. Only a replica that the trial has corrupted may be outvoted. */
public final class Divergences {
    private final Consumer<AssertionError> finding;
    private final Map<PeerId, Divergence> outvoted = new TreeMap<>();
    private Optional<PeerId> corrupted = Optional.empty();

    public Divergences(Consumer<AssertionError> finding) {
        this.finding = finding;
    }

    public void corrupts(PeerId peer) {
        corrupted = Optional.of(peer);
    }

    public boolean isCorrupted(PeerId peer) {
        return corrupted.equals(Optional.of(peer));
    }

    /** Returns how this replica has last reported that the corrupted one is outvoted. */
    public Optional<Divergence> reportedBy(PeerId peer) {
        return Optional.ofNullable(outvoted.get(peer));
    }

    public ReplicaListener listener(PeerId reporter) {
        return new ReplicaListener() {
            @Override
            public void onDivergence(Divergence divergence) {
                if (!isCorrupted(divergence.replica()) && (divergence.isOutvoted() || !isCorrupted(reporter))) {
                    finding.accept(new AssertionError("digest: " + reporter + " reports wrongly that " + divergence));
                } else if (divergence.isOutvoted()) {
                    outvoted.put(reporter, divergence);
                }
            }
        };
    }
}
