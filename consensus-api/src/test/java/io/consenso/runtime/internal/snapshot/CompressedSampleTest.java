// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.StateMachine;
import io.consenso.runtime.proto.SnapshotHeader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Pins the content of a snapshot in version 2 of the library. */
final class CompressedSampleTest {
    /** The length of the header; version 2 of the library and 1 of the application; the flag for compression. */
    private static final String HEADER = "083a04080210014001";

    private static final String ZLIB_STREAM = "78012b2e492c4955281e25474380aa210000f9d4e165";
    private static final String STATE_LENGTH = "0000000000000258";

    @Test
    void theSampleIsRestored() throws IOException {
        Bytes content = Bytes.wrap(HexFormat.of().parseHex(HEADER + ZLIB_STREAM + STATE_LENGTH));
        InputStream in = new ByteArrayInputStream(content.toArray());
        Text machine = new Text();
        SnapshotCodec.readState(
                SnapshotHeader.parseDelimitedFrom(in),
                machine,
                in,
                count -> content.slice(content.length() - count, content.length()));
        assertThat(machine.state.toUtf8()).isEqualTo("state ".repeat(100));
    }

    private static final class Text implements StateMachine {
        private Bytes state = Bytes.EMPTY;

        @Override
        public Bytes apply(Command command) {
            return state;
        }

        @Override
        public Bytes query(Bytes query) {
            return state;
        }

        @Override
        public Snapshot snapshot() {
            return state::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            state = Bytes.wrap(in.readNBytes(in.available()));
        }
    }
}
