// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.EventPosition;
import io.consenso.PeerId;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import io.consenso.tests.runtime.fixture.Restores;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the timers and events of a moment that was restored from an archive. */
@Tag("slow")
class RestoredEffectsTest extends RemindersTest {
    private final MemoryArchiveStore archive = new MemoryArchiveStore();

    private PeerId restoreTo(Object until, long seed) {
        prepare(2, seed);
        Restores.prepare(cluster, archive, until);
        // The clock of a new simulation begins anew.
        run(seed * 60_000);
        cluster.start();
        runUntil(() -> cluster.leader().isPresent());
        return cluster.peer(1);
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void overdueTimersFireAndSubscribersGoOn(boolean isOnDisk, boolean hasSnapshot) {
        machines = _ -> isOnDisk ? new Reminders.OnDisk(1) : new Reminders.InHeap();
        options.archive(archive);
        PeerId leader = start(1);
        execute(leader, "emit a");
        execute(leader, "plan due 2 30000 0");
        if (hasSnapshot) {
            checkpoint(leader);
            runUntil(() -> !archive.keys("/snapshots/").isEmpty());
        }
        execute(leader, "cancel due0");
        execute(leader, "plan late 1 3600000 0");
        execute(leader, "emit b");
        Recorder reader = subscribe(leader, EventPosition.FIRST);
        EventPosition shared = reader.next;
        long index = cluster.status(leader).appliedIndex();
        execute(leader, "emit undone");
        run(5_000);
        EventPosition undone = reader.next;

        PeerId first = restoreTo(index, 2);
        cluster.await(cluster.changeMembership(first, now -> now.withVoter(cluster.peer(2), "")), SOON);
        run(5_000);
        for (PeerId peer : cluster.peers()) {
            assertThat(subscribe(peer, EventPosition.FIRST).texts).isEqualTo(List.of("a", "b", "1"));
            assertThat(subscribe(peer, shared).texts).containsExactly("1");
            subscribe(peer, undone).lost();
            assertThat(timers(peer, "")).hasSize(1);
        }
        assertThat(check().stream().map(digest -> digest.value()).distinct()).hasSize(1);

        // The new history is archived too, and remembers its ancestor.
        assertThat(subscribe(restoreTo("latest", 3), shared).texts).containsExactly("1");
    }

    /** A position without a history would stay valid after another restore, and skip new events. */
    @Test
    void anEarlySubscriberGetsPositionsOfTheNewHistory() {
        machines = _ -> new Reminders.InHeap();
        options.archive(archive);
        execute(start(1), "emit a");
        run(3_000);

        prepare(1, 2);
        PeerId first = Restores.prepare(cluster, archive, "latest");
        cluster.start();
        runUntil(() -> cluster.replica(first).isPresent());
        Recorder early = subscribe(first, EventPosition.FIRST);
        run(3_000);
        assertThat(early.texts).containsExactly("a");
        assertThat(early.next.history()).isPresent().isEqualTo(replica(first).identity());
    }
}
