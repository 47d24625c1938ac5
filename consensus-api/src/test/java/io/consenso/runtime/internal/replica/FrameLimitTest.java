// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.replica;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.DecidingStateMachine;
import io.consenso.StateMachine;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.core.apply.ReplicationStyle;
import io.consenso.spi.Entry;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FrameLimitTest {
    private static final int MIB = 1 << 20;
    private static final ReplicaOptions DEFAULTS = ReplicaOptions.defaults();

    private final ReplicationStyle active = ReplicationStyle.of(new Nothing());
    private final ReplicationStyle semiActive = ReplicationStyle.of(new NothingDecided());

    @Test
    void namesTheOptionThatAllowsTooLongFrames() {
        assertThatCode(() -> new FrameLimit(6 * MIB).require(DEFAULTS, active, new Sizes(MIB)))
                .doesNotThrowAnyException();
        assertRefused(
                6 * MIB,
                DEFAULTS.toBuilder().commandBytesMax(6 * MIB).build(),
                active,
                MIB,
                "commandBytesMax of 6291456");
        assertRefused(
                6 * MIB,
                DEFAULTS.toBuilder().snapshotChunkBytes(6 * MIB).build(),
                active,
                MIB,
                "snapshotChunkBytes of 6291456");
        assertRefused(6 * MIB, DEFAULTS, active, 6 * MIB, "entriesBytesMax");
        assertRefused(
                MIB,
                DEFAULTS.toBuilder()
                        .commandBytesMax(100)
                        .snapshotChunkBytes(100)
                        .build(),
                active,
                100,
                "batchBytesMax");
    }

    @Test
    void includesDecisionsInTheLimit() {
        assertRefused(8 * MIB, DEFAULTS, semiActive, MIB, "commandBytesMax of 4194304");
        assertThatCode(() -> new FrameLimit(10 * MIB).require(DEFAULTS, semiActive, new Sizes(MIB)))
                .doesNotThrowAnyException();
    }

    private static void assertRefused(
            int frameBytesMax,
            ReplicaOptions options,
            ReplicationStyle replication,
            long entriesBytesMax,
            String option) {
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> new FrameLimit(frameBytesMax).require(options, replication, new Sizes(entriesBytesMax)))
                .withMessageContaining(option)
                .withMessageContaining("frameBytesMax is " + frameBytesMax);
    }

    /** An engine that only implements the sizes of messages. */
    private record Sizes(long entriesBytesMax) implements EngineFactory<Bytes> {
        @Override
        public String name() {
            return "sizes";
        }

        @Override
        public Engine<Bytes> create(Boot boot) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Codec<Bytes> codec() {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<Entry> entries(Bytes message) {
            return List.of();
        }

        @Override
        public long messageBytesMax(long payloadBytesMax) {
            return Math.max(entriesBytesMax, payloadBytesMax);
        }
    }

    private static final class Nothing implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.EMPTY;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(InputStream in) {}
    }

    private static final class NothingDecided implements DecidingStateMachine {
        @Override
        public Bytes decide(Bytes command) {
            return Bytes.EMPTY;
        }

        @Override
        public Bytes apply(Command command, Bytes decision) {
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.EMPTY;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(InputStream in) {}
    }
}
