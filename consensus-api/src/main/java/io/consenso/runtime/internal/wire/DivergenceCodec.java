// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import io.consenso.Divergence;
import io.consenso.PeerId;
import io.consenso.runtime.proto.DivergenceReport;

/** Converts a {@link Divergence} for the status that a remote client gets. */
public final class DivergenceCodec {
    private DivergenceCodec() {}

    public static DivergenceReport encode(Divergence divergence) {
        return DivergenceReport.newBuilder()
                .setReplica(divergence.replica().value())
                .setIndex(divergence.index())
                .setFirst(divergence.isFirst())
                .setOutvoted(divergence.isOutvoted())
                .setOfState(divergence.isOfState())
                .build();
    }

    public static Divergence decode(DivergenceReport report) {
        return new Divergence(
                PeerId.of(report.getReplica()),
                report.getIndex(),
                report.getFirst(),
                report.getOutvoted(),
                report.getOfState());
    }
}
