// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.runtime.LeaderCalls;
import io.consenso.spi.Log;
import io.consenso.spi.StateDisk;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests which log stays for a member that lags, when no volume has room to fetch the state. */
class FullVolumesTest extends DirectoryTest {
    private final Map<PeerId, Consumer<String>> snapshotNeeded = new HashMap<>();

    /** Starts a group with the default retention and a state of 1 MB. Returns the leader. */
    private PeerId startWithState() {
        prepare(3, 1);
        cluster.storage((node, storage) -> full(node.peer(), storage));
        PeerId leader = cluster.start().awaitLeader(SOON);
        append(leader, 10, 100_000);
        cluster.awaitConverged(SOON);
        cluster.peers().forEach(this::checkpoint);
        return leader;
    }

    private Storage full(PeerId peer, Storage storage) {
        disk(peer).availableBytes = 0;
        return new ForwardingStorage(storage) {
            @Override
            public StateDisk stateDisk() {
                return disk(peer);
            }

            @Override
            public void onSnapshotNeeded(Consumer<String> listener) {
                snapshotNeeded.put(peer, listener);
            }
        };
    }

    /** Lets the storages of the other members ask for space, repeatedly as real ones do. */
    private void freeSpaceBeside(PeerId behind) {
        for (int i = 0; i < 4; i++) {
            others(behind).forEach(peer -> snapshotNeeded.get(peer).accept(GROUP));
            run(1_000);
        }
    }

    private Log log(PeerId peer) {
        return node(peer).storage().log(GROUP);
    }

    private void assertLogsAreDroppedBeside(PeerId behind) {
        for (PeerId peer : others(behind)) {
            assertThat(log(peer).floor().index()).isEqualTo(log(peer).lastIndex());
        }
    }

    @Test
    void aMemberThatWasFullFirstCatchesUpFromTheLogOfEitherLeader() throws IOException {
        PeerId leader = startWithState();
        PeerId behind = others(leader).get(0);
        node(behind).disk().lowOnSpace(true);
        append(leader, 60, 1_000);
        freeSpaceBeside(behind);
        cluster.await(
                LeaderCalls.of(cluster.replica(leader).orElseThrow())
                        .transferLeadership(others(leader).get(1)),
                SOON);
        freeSpaceBeside(behind);

        assertThat(log(behind).lastIndex()).isLessThan(log(leader).lastIndex() - 10);
        for (PeerId peer : others(behind)) {
            assertThat(log(peer).floor().index()).isBetween(10L, log(behind).lastIndex());
        }

        node(behind).disk().lowOnSpace(false);
        assertIntact();
        freeSpaceBeside(behind);
        assertLogsAreDroppedBeside(behind);
    }

    @Test
    void aFullMemberDropsItsOwnLogUnderANewLeader() {
        PeerId leader = startWithState();
        PeerId behind = others(leader).get(0);
        append(leader, 60, 1_000);
        cluster.awaitConverged(SOON);
        long held = log(behind).lastIndex();
        node(behind).disk().lowOnSpace(true);
        append(leader, 60, 1_000);
        cluster.await(
                LeaderCalls.of(cluster.replica(leader).orElseThrow())
                        .transferLeadership(others(leader).get(1)),
                SOON);
        run(1_000);

        freeSpaceBeside(leader);

        assertThat(log(behind).floor().index()).isGreaterThanOrEqualTo(held);
    }

    @Test
    void aRoutineSnapshotKeepsMoreThanTheTrailingEntries() throws IOException {
        PeerId leader = startWithState();
        PeerId behind = others(leader).getFirst();
        node(behind).disk().lowOnSpace(true);
        append(leader, 1_100, 10);
        others(behind).forEach(this::checkpoint);
        run(1_000);

        node(behind).disk().lowOnSpace(false);
        assertIntact();
    }

    @Test
    void noLogStaysForAMemberThatLacksMoreThanAQuarterOfTheState() {
        PeerId leader = startWithState();
        PeerId behind = others(leader).getFirst();
        node(behind).disk().lowOnSpace(true);
        append(leader, 80, 20_000);
        freeSpaceBeside(behind);
        assertLogsAreDroppedBeside(behind);
    }

    @Test
    void noLogStaysForASilentMember() {
        PeerId leader = startWithState();
        PeerId behind = others(leader).getFirst();
        node(behind).kill();
        append(leader, 10, 1_000);
        freeSpaceBeside(behind);
        assertLogsAreDroppedBeside(behind);
    }
}
