// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.runtime.internal.history.restore.RestorePoint;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.spi.ArchiveStore;
import io.consenso.tests.runtime.fixture.Warnings;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An idle group migrates, so its only archived snapshot has the log time of a command before the rollout. */
class TimeBeforeRolloutTest extends ArchivedGroupTest {
    private Instant before;
    private long indexBefore;
    private long migrated;

    @BeforeEach
    void rollOut() {
        start(Stock::new);
        send("add a 1");
        before = now();
        options.version(2);
        for (PeerId peer : cluster.peers()) {
            indexBefore = applied();
            cluster.crash(peer);
            cluster.restart(peer);
            rest();
        }
        rest();
        assertThat(cluster.status(leader()).version().application()).isEqualTo(2);
        migrated = snapshot();
    }

    private Instant now() {
        return Instant.ofEpochMilli(cluster.node(leader()).host().wallMillis());
    }

    @Test
    void aReplayBeginsBeforeTheMigration() throws IOException {
        try (var replay = archived().from(before).start(Stock.SCHEMA, new Stock())) {
            // The last restart may add the empty entry of a new leader.
            assertThat(replay.index()).isBetween(indexBefore, indexBefore + 1).isLessThan(migrated);
            replay.runTo(now());
            assertThat(replay.index()).isGreaterThanOrEqualTo(migrated);
        }
    }

    @Test
    void aRestoreWarnsIfTheEarlierStateHasExpired() throws IOException {
        try (ArchiveStore store = ArchiveStore.open(archive.toString());
                Warnings warnings = new Warnings()) {
            var expired = store.list("", "", 1000).stream()
                    .filter(key -> key.contains("/log/"))
                    .toList();
            send("add a 1");
            Instant later = now();
            send("add a 1");
            for (String key : expired) {
                store.delete(key);
            }
            var history = new Archive(store).history(cluster.name(), Optional.empty(), Moment.LATEST);
            RestorePoint.find(history, Moment.ofTime(later.toEpochMilli()));
            assertThat(warnings.take()).isEmpty();
            RestorePoint.find(history, Moment.ofTime(before.toEpochMilli()));
            assertThat(warnings.take()).singleElement().asString().contains("may have a later version");
        }
    }
}
