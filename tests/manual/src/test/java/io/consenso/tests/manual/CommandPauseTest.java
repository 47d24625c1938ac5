// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.tests.runtime.fixture.CoreGroup;
import io.consenso.tests.runtime.fixture.EngineTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Runs the example of a feature on the core of the runtime. */
class CommandPauseTest extends EngineTest {
    private static final Bytes REQUEST = Bytes.ofUtf8("request");

    @Test
    void commandsWaitUntilThePauseEnds() {
        try (CoreGroup group = newGroup()) {
            CoreGroup.Member leader = group.awaitLeader();
            pause(leader, Duration.ofSeconds(2));
            CompletableFuture<Bytes> command = leader.propose(REQUEST);

            group.simulation().run(Duration.ofMillis(1_950));
            assertThat(group.await(leader.query(REQUEST))).isZero();
            assertThat(leader.loop().holds().names(0)).containsExactly("the end of a pause");

            group.simulation().run(Duration.ofMillis(100));
            assertThat(command).isCompletedWithValue(Bytes.ofLong(1));
            assertThat(leader.loop().holds().names(0)).isEmpty();
        }
    }

    @Test
    void aPauseOfZeroResumes() {
        try (CoreGroup group = newGroup()) {
            CoreGroup.Member leader = group.awaitLeader();
            pause(leader, Duration.ofHours(1));
            CompletableFuture<Bytes> command = leader.propose(REQUEST);
            group.simulation().run(Duration.ofSeconds(1));
            assertThat(command).isNotDone();

            pause(leader, Duration.ZERO);
            assertThat(group.await(command)).isOne();
        }
    }

    private CoreGroup newGroup() {
        return new CoreGroup(1, engine(), loop -> List.of(new CommandPause(loop)));
    }

    private static void pause(CoreGroup.Member member, Duration duration) {
        member.node().run(() -> member.task(CommandPause.class).pauseFor(duration));
    }
}
