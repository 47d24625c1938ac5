// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.EventPosition;
import io.consenso.PeerId;
import io.consenso.client.StateDigest;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests snapshots whose events are restored in a second pass. */
@Tag("slow")
class LongHeaderTest extends RemindersTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eventsAndTimersSurviveAFetchARestartAndARestore(boolean isOnDisk) {
        machines = _ -> isOnDisk ? new Reminders.OnDisk(1) : new Reminders.InHeap();
        options.feedBytesMax(2 << 20);
        PeerId leader = start(3);
        PeerId absent = others(leader).getFirst();
        node(absent).kill();
        execute(leader, "plan a 3 600000 0");
        execute(leader, "many 0 100 10000");
        checkpoint(leader);
        // A state on disk then moves most events of the header to its rows.
        cluster.options(options.feedBytesMax(isOnDisk ? 4 << 10 : 2 << 20).build());
        cluster.restart(absent);
        run(3_000);
        assertComplete(absent);

        restartAll();
        assertComplete(absent);
        assertThat(check())
                .extracting(StateDigest::value)
                .hasSize(3)
                .matches(all -> Set.copyOf(all).size() == 1);
        assertComplete(restore(backup(), 2));
    }

    private void assertComplete(PeerId peer) {
        assertThat(subscribe(peer, EventPosition.FIRST).texts).isEqualTo(numbers(0, 100));
        assertThat(timers(peer, "a")).hasSize(3);
    }
}
