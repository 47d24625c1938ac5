// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedOutputStream;
import io.consenso.Bytes;
import io.consenso.PeerId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Releases up to 0.8 stored the place of a voter in its hard state, while its storage replaced a lost one. */
final class StoredPlaceTest {
    private static final int PLACE_FIELD = 16;
    /** The address {@code b:7000} and the member number 4. */
    private static final String PLACE = "0a06623a373030301804";

    @Test
    void aHardStateWithAPlaceOpens() throws IOException {
        var stored = new ByteArrayOutputStream();
        var out = CodedOutputStream.newInstance(stored);
        out.writeByteArray(PLACE_FIELD, HexFormat.of().parseHex(PLACE));
        out.writeRawBytes(StoredState.emptyWithId(41).toArray());
        out.flush();

        var state = new StoredState(Optional.of(Bytes.wrap(stored.toByteArray())), PeerId.of("b"), 7, "raft");

        assertThat(state.storageId()).isEqualTo(41);
    }
}
