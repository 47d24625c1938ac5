// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.algorithm;

import io.consenso.Bytes;
import io.consenso.PeerId;
import java.util.List;
import java.util.Optional;

/** A traitor that sends the true value to half of the others, and a false one to the other half. */
final class TwoFaces {
    private static final Bytes ATTACK = Bytes.ofUtf8("attack");
    private static final Bytes RETREAT = Bytes.ofUtf8("retreat");
    private static final Bytes LIE = Bytes.ofUtf8("lie");

    private TwoFaces() {}

    /** Returns what the traitor sends: the opposite to processes with an even number, the truth to the others. */
    static Optional<Bytes> tell(PeerId to, @SuppressWarnings("unused") List<PeerId> path, Optional<Bytes> truth) {
        boolean isEven = Integer.parseInt(to.value().substring(1)) % 2 == 0;
        return isEven ? Optional.of(truth.map(TwoFaces::opposite).orElse(LIE)) : truth;
    }

    private static Bytes opposite(Bytes order) {
        return order.equals(ATTACK) ? RETREAT : order.equals(RETREAT) ? ATTACK : LIE;
    }
}
