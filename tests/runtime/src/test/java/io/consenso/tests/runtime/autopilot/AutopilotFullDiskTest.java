// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.runtime.NodeAccess;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A group on nearly full disks uses their reserve to change its voters, but not for new commands. */
@Tag("slow")
class AutopilotFullDiskTest extends PilotedTest {
    /** Makes the writes that a node is allowed on a nearly full disk. */
    private void fill(PeerId peer) {
        node(peer).disk().lowOnSpace(true);
        node(peer).run(() -> {
            try {
                for (int write = 0; write < 40; write++) {
                    new NodeAccess(replica(peer).node()).writeRecord("filler", Bytes.ofLong(write));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        runUntil(() -> replica(peer).health().problem().orElse("").contains("nearly full"));
    }

    @Test
    void aFullGroupRefusesCommandsUntilItHasMovedToOtherNodes() {
        formed(6, 1, 2, 3);
        ids(1, 2, 3).forEach(this::fill);
        want(4, 5, 6);
        run(5_000);
        for (PeerId peer : ids(1, 2, 3)) {
            assertThat(failureOf(send(peer, "refused"))).isInstanceOf(ConsensusException.NoSpace.class);
        }

        boot(4, 5, 6);

        awaitVoters(4, 5, 6);
        assertThat(propose(n(4), "second")).isEqualTo(2);
    }

    @Test
    void aFullFollowerKeepsItsReserveWhileTheOthersAcceptCommands() {
        formed(4, 1, 2, 3);
        fill(n(3));
        want(1, 2, 3, 4);
        run(5_000);
        long lastIndex = log(n(3)).lastIndex();

        propose(n(1), "second");
        run(1_000);

        assertThat(log(n(3)).lastIndex()).isEqualTo(lastIndex);
    }
}
