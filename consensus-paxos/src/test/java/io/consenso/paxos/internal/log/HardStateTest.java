// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos.internal.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.consenso.Bytes;
import io.consenso.engine.InvariantViolation;
import io.consenso.paxos.internal.wire.Ballot;
import io.consenso.paxos.proto.StoredPromise;
import org.junit.jupiter.api.Test;

class HardStateTest {
    @Test
    void isDecodedAsItWasEncoded() {
        HardState nothing = new HardState(Ballot.ZERO, 0, 0);
        assertThat(HardState.decode(nothing.encode())).isEqualTo(nothing);
        HardState state = new HardState(Ballot.of(5, 2, 77), 1L << 40, Ballot.INCARNATIONS - 1);
        assertThat(HardState.decode(state.encode())).isEqualTo(state);
    }

    @Test
    void hasTheBytesOfTheGeneratedCode() {
        for (int bits = 0; bits < Long.SIZE; bits++) {
            long promised = (1L << bits) - 1;
            long watermark = Long.MAX_VALUE >>> bits;
            int incarnation = (int) (promised % Ballot.INCARNATIONS);
            assertThat(new HardState(promised, watermark, incarnation).encode())
                    .isEqualTo(stored(StoredPromise.newBuilder()
                            .setPromised(promised)
                            .setWatermark(watermark)
                            .setIncarnation(incarnation)));
        }
    }

    @Test
    void malformedHardStateIsAViolation() {
        assertViolated(Bytes.of((byte) 0xff));
        assertViolated(stored(StoredPromise.newBuilder().setPromised(-1)));
        assertViolated(stored(StoredPromise.newBuilder().setWatermark(-1)));
        assertViolated(stored(StoredPromise.newBuilder().setIncarnation(-1)));
        assertViolated(stored(StoredPromise.newBuilder().setIncarnation(Ballot.INCARNATIONS)));
    }

    private static Bytes stored(StoredPromise.Builder promise) {
        return Bytes.wrap(promise.build().toByteArray());
    }

    private static void assertViolated(Bytes stored) {
        assertThatExceptionOfType(InvariantViolation.class).isThrownBy(() -> HardState.decode(stored));
    }
}
