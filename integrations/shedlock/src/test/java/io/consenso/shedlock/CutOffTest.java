// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import static io.consenso.tests.fixtures.RealGroup.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.raft.Raft;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
@Timeout(300)
class CutOffTest {
    private ShedLockGroup group;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        group = new ShedLockGroup(Raft.engine(), directory);
    }

    @AfterEach
    void stop() throws IOException {
        group.close();
    }

    private Optional<SimpleLock> lock(int member, String name) {
        return new ConsensoLockProvider(group.replicas().get(member))
                .lock(new LockConfiguration(Instant.now(), name, Duration.ofHours(1), Duration.ZERO));
    }

    @Test
    @Tag("long")
    void aLockOutlastsItsLeaderAndIsReleasedWhenTheHolderReturns() throws Exception {
        int holder = group.leader();
        int other = (holder + 1) % 3;
        SimpleLock held = lock(holder, "job").orElseThrow();

        group.cutOff(holder);
        await(() -> lock(other, "progress" + System.nanoTime()).isPresent());
        assertThat(lock(other, "job")).isEmpty();
        held.unlock();
        assertThat(group.isLocked(other, "job")).isTrue();

        group.heal();
        await(() -> lock(other, "job").isPresent());
    }

    @Test
    void aMemberThatReturnsDoesNotRunTheTickThatItMissed() throws Exception {
        int leader = group.leader();
        int late = (leader + 1) % 3;
        group.cutOff(late);
        FutureTask<Optional<SimpleLock>> delayed = new FutureTask<>(() -> lock(late, "job"));
        Thread thread = new Thread(delayed);
        thread.start();
        await(() -> thread.getState() == Thread.State.TIMED_WAITING || delayed.isDone());

        SimpleLock held = lock(leader, "job").orElseThrow();
        Thread.sleep(500);
        held.unlock();
        group.heal();

        assertThat(delayed.get()).isEmpty();
        await(() -> lock(late, "job").isPresent());
    }
}
