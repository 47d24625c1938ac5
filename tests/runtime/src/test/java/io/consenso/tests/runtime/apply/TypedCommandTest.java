// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import java.util.List;
import org.junit.jupiter.api.Test;

class TypedCommandTest extends NotesTest {
    @Test
    void replicasAndClientsOfferTheSameCalls() {
        start(3, 1);
        for (PeerId peer : List.of(cluster.peers().getFirst(), REMOTE)) {
            String size = execute(peer, "note from " + peer);
            assertThat(size(peer, ReadMode.LINEARIZABLE)).isEqualTo(size);
        }
        assertNotes("from n1", "from remote");
    }

    @Test
    void aCommandThatCannotBeDecodedIsRejectedAlikeEverywhere() {
        start(3, 1);
        for (PeerId peer : cluster.peers()) {
            assertThatThrownBy(() -> execute(peer, ""))
                    .isInstanceOf(ConsensusException.Rejected.class)
                    .hasMessage("the command cannot be decoded");
        }
        run(3_000);
        assertNotes();
    }
}
