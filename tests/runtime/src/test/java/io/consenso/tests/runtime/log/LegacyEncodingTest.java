// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.internal.codec.LegacyEncoding;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

/** Tests that the version at an entry selects the encoding of JSON, whichever build applies the entry. */
class LegacyEncodingTest extends ClusterTest<LegacyEncodingTest.Encodings> {
    /** Records the encoding of each command. */
    static final class Encodings implements StateMachine {
        private String ofCommands = "";
        private boolean hasLegacySnapshot;

        @Override
        public Bytes apply(Command command) {
            ofCommands += LegacyEncoding.isActive() ? "old " : "new ";
            return Bytes.ofUtf8(ofCommands);
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.EMPTY;
        }

        @Override
        public Snapshot snapshot() {
            Bytes state = Bytes.ofUtf8(ofCommands);
            return out -> {
                hasLegacySnapshot = LegacyEncoding.isActive();
                state.writeTo(out);
            };
        }

        @Override
        public void restore(InputStream in) throws IOException {
            ofCommands = Bytes.readFrom(in).toUtf8();
        }
    }

    @Override
    public Encodings machine(PeerId peer) {
        return new Encodings();
    }

    @Override
    public void forget() {}

    @Test
    void theEncodingChangesAtOneEntryAlsoInAReplay() {
        PeerId first = PeerId.of("n1");
        prepare(3, 1);
        cluster.options(
                peer -> options.libraryVersion(peer.equals(first) ? 5 : 4).build());
        cluster.start();
        assertNextCommandLeaves("old ");
        checkpoint(first);
        assertThat(cluster.machine(first).hasLegacySnapshot).isTrue();

        cluster.options(peer -> options.libraryVersion(5).build());
        restartAll();
        assertNextCommandLeaves("old new ");
        checkpoint(first);
        assertThat(cluster.machine(first).hasLegacySnapshot).isFalse();

        restartAll();
        assertNextCommandLeaves("old new new ");
    }

    private void restartAll() {
        cluster.peers().forEach(cluster::crash);
        cluster.peers().forEach(cluster::restart);
        run(10_000);
    }

    private void assertNextCommandLeaves(String expected) {
        cluster.await(send(cluster.awaitLeader(SOON), "command"), SOON);
        cluster.awaitConverged(SOON);
        assertThat(cluster.peers())
                .extracting(peer -> cluster.machine(peer).ofCommands)
                .containsOnly(expected);
    }
}
