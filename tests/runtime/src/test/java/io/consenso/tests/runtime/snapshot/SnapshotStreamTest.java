// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests that the streams of a state machine behave alike with and without compression. */
class SnapshotStreamTest extends ClusterTest<SnapshotStreamTest.Blob> {
    private Reader reader = InputStream::readAllBytes;
    private boolean closes;

    @Test
    void availableIsTheLengthOfTheState() {
        reader = in -> in.readNBytes(in.available());
        assertRestores();
    }

    @Test
    void availableIsZeroAfterTheLastByte() {
        reader = in -> {
            DataInputStream data = new DataInputStream(in);
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            while (data.available() > 0) {
                all.write(data.readByte());
            }
            return all.toByteArray();
        };
        assertRestores();
    }

    @Test
    void aStateMachineMayCloseTheStreams() {
        closes = true;
        assertRestores();
    }

    private void assertRestores() {
        for (boolean compresses : List.of(false, true)) {
            for (int length : List.of(0, 100, 100_000)) {
                options.compressSnapshots(compresses);
                PeerId only = start(1, 1);
                byte[] state = new byte[length];
                new Random(length).nextBytes(state);
                runUntil(() -> cluster.status(only).version().library() > 1);
                cluster.await(cluster.propose(only, Bytes.wrap(state)), SOON);
                checkpoint(only);
                cluster.crash(only);
                cluster.restart(only);
                run(1_000);

                assertThat(cluster.halted()).as("compressed: %s", compresses).isEmpty();
                assertThat(cluster.machine(only).state)
                        .as("compressed: %s", compresses)
                        .isEqualTo(Bytes.wrap(state));
            }
        }
    }

    @Override
    public Blob machine(PeerId peer) {
        return new Blob();
    }

    @Override
    public void forget() {}

    private interface Reader {
        byte[] read(InputStream in) throws IOException;
    }

    /** The state is the last command. */
    final class Blob implements StateMachine {
        private Bytes state = Bytes.ofUtf8("initial");

        @Override
        public Bytes apply(Command command) {
            state = command.payload();
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return state;
        }

        @Override
        public Snapshot snapshot() {
            Bytes captured = state;
            return out -> {
                captured.writeTo(out);
                if (closes) {
                    out.close();
                }
            };
        }

        @Override
        public void restore(InputStream in) throws IOException {
            state = Bytes.wrap(reader.read(in));
            if (closes) {
                in.close();
            }
        }
    }
}
