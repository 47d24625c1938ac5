// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.testkit.simulation.DiskOptions;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.CoreGroup;
import io.consenso.tests.runtime.fixture.EngineTest;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how long a leader delays a commit notice. */
class CommitNoticeDelayTest extends EngineTest {
    private static final Bytes REQUEST = Bytes.ofUtf8("request");

    private CoreGroup group;
    private Simulation simulation;
    private CoreGroup.Member leader;
    private CoreGroup.Member follower;

    @BeforeEach
    void start() {
        // Heartbeats are rare, because they end the delay.
        group = new CoreGroup(1, protocol.engine(Duration.ofSeconds(10)), _ -> List.of());
        simulation = group.simulation();
        leader = group.awaitLeader();
        follower = group.running().stream()
                .filter(member -> !member.loop().isLeader())
                .findFirst()
                .orElseThrow();
        DiskOptions instant = DiskOptions.ssd().withSync(Duration.ofNanos(1), Duration.ofNanos(1));
        simulation.nodes().forEach(node -> node.disk().options(instant));
        group.await(follower.propose(REQUEST));
    }

    @AfterEach
    void close() {
        group.close();
    }

    @ParameterizedTest
    @CsvSource({"1, 5", "1000, 5", "1000, 0"})
    void theDelayIsFiveMillisecondsWhateverTheLoad(int groups, long linkMillis) {
        writeASeries(groups, linkMillis, 0);
        long committed = leader.loop().progress().commitIndex();

        long millis = millisUntil(() -> follower.loop().progress().commitIndex() == committed);

        assertThat(millis - linkMillis).isBetween(4L, 7L);
    }

    @Test
    void commandsWithShortPausesNeedNoNotices() {
        writeASeries(64, 2, 3);
        long before = simulation.network().sent();

        write(20, 3);

        // Two messages with the entry and two answers, and perhaps a heartbeat.
        assertThat(simulation.network().sent() - before).isBetween(80L, 88L);
    }

    private void writeASeries(int awakeGroups, long linkMillis, long pauseMillis) {
        leader.loop().context().node().awakeGroups().set(awakeGroups);
        simulation.network().options(LinkOptions.reliable().withDelay(Duration.ofMillis(linkMillis), Duration.ZERO));
        write(150, pauseMillis);
    }

    private void write(int count, long pauseMillis) {
        for (int i = 0; i < count; i++) {
            group.await(leader.propose(REQUEST));
            simulation.run(Duration.ofMillis(pauseMillis));
        }
    }

    private long millisUntil(BooleanSupplier condition) {
        long before = simulation.now();
        assertThat(simulation.runUntil(condition, Duration.ofSeconds(5))).isTrue();
        return Duration.ofNanos(simulation.now() - before).toMillis();
    }
}
