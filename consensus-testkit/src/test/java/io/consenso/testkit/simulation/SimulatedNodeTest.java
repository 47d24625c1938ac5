// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import io.consenso.spi.Host;
import io.consenso.testkit.simulation.SimulatedNode.Death;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests nodes with slow devices, crashes during the start, and wrong clocks. */
class SimulatedNodeTest {
    private final Simulation simulation = new Simulation(3);
    private final SimulatedNode node = simulation.node(PeerId.of("a"));
    private final List<String> seen = new ArrayList<>();

    @Test
    void workBlocksTheLaneThatAskedForItAndNoOther() {
        node.workTakes(Work.APPLY, Duration.ofMillis(10));
        Host.Lane apply = node.host().lane("apply");
        apply.execute(() -> {
            node.work(Work.APPLY);
            seen.add("applied after " + millis());
        });
        apply.execute(() -> seen.add("next after " + millis()));
        node.host().lane("loop").execute(() -> seen.add("loop after " + millis()));
        simulation.run(Duration.ofSeconds(1));
        assertThat(seen).containsExactly("loop after 0", "applied after 10", "next after 10");
    }

    @Test
    void workInProgressEndsSoonerWhenItTakesLessFromNowOn() {
        node.workTakes(Work.RESTORE, Duration.ofMinutes(1));
        node.host().lane("apply").execute(() -> {
            node.work(Work.RESTORE);
            seen.add("restored after " + millis());
        });
        simulation.run(Duration.ofMillis(100));
        node.workTakes(Work.RESTORE, Duration.ZERO);
        simulation.run(Duration.ofMinutes(2));
        assertThat(seen).containsExactly("restored after 100");
    }

    private long millis() {
        return Duration.ofNanos(simulation.now()).toMillis();
    }

    @Test
    void aCallOnAnotherDeviceTakesItsTime() {
        node.host().lane("log").execute(() -> {
            node.takes(Duration.ofMillis(7));
            seen.add(Duration.ofNanos(simulation.now()).toMillis() + " ms");
        });
        simulation.run(Duration.ofSeconds(1));
        assertThat(seen).containsExactly("7 ms");
    }

    @Test
    void aCallDoesNotReturnIfTheProcessDiesMeanwhileOrJustBefore() {
        for (boolean before : new boolean[] {true, false}) {
            node.host().lane("log").execute(() -> {
                if (before) {
                    node.crashAfterEffects(0);
                }
                node.takes(Duration.ofMillis(7));
                seen.add("returned");
            });
            simulation.run(Duration.ofMillis(3));
            node.crash();
            simulation.run(Duration.ofSeconds(1));
            node.restart();
        }
        assertThat(seen).isEmpty();
    }

    @Test
    void aCallerLearnsHowTheProcessDied() {
        node.onDeath(how -> seen.add("first " + how));
        node.crash();
        node.restart();
        node.onDeath(how -> seen.add("second " + how));
        node.kill();
        assertThat(seen).containsExactly("first " + Death.POWER_LOST, "second " + Death.KILLED);
        assertThatThrownBy(() -> node.onDeath(_ -> {})).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aProcessMayDieWhileItStartsAgainAndAgain() {
        node.program(up -> {
            Host.Lane lane = up.host().lane("loop");
            for (int step = 0; step < 3; step++) {
                seen.add(up.incarnations() + "." + step);
                lane.execute(() -> {});
            }
        });
        node.kill();
        for (int effects = 0; effects < 3; effects++) {
            node.restart();
            node.crashAfterEffects(effects);
            simulation.run(Duration.ofMillis(1));
            assertThat(node.isUp()).isFalse();
        }
        // The code after the crash in the same task still runs, but has no effect.
        assertThat(seen).hasSize(9);
    }

    @Test
    void aWallClockMayStopAndJumpAndTheMonotonicOneDoesNotNotice() {
        long wall = node.host().wallMillis();
        long nanos = node.host().nanoTime();
        node.clock().stopWall(true);
        simulation.run(Duration.ofSeconds(5));
        assertThat(node.host().wallMillis()).isEqualTo(wall);
        node.clock().stepWall(Duration.ofSeconds(-100));
        assertThat(node.host().wallMillis()).isEqualTo(wall - 100_000);
        node.clock().stopWall(false);
        simulation.run(Duration.ofSeconds(5));
        assertThat(node.host().wallMillis()).isEqualTo(wall - 95_000);
        assertThat(node.host().nanoTime() - nanos).isEqualTo(10_000_000_000L);
    }

    @Test
    void timersRunAtTheRateOfTheirClock() {
        node.clock().drift(1_000_000);
        node.host().lane("loop").after(1_000_000_000L, () -> seen.add("done"));
        simulation.run(Duration.ofMillis(510));
        assertThat(seen).containsExactly("done");
        assertThatThrownBy(() -> node.clock().drift(-1_000_000)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void theTimersOfADeadProcessKeepNothingInMemory() {
        WeakReference<byte[]> state = stateInATimer();
        simulation.run(Duration.ofSeconds(1));
        System.gc();
        assertThat(state.get()).isNotNull();
        node.kill();
        System.gc();
        assertThat(state.get()).isNull();
    }

    private WeakReference<byte[]> stateInATimer() {
        byte[] state = new byte[1];
        node.host().lane("timers").after(Duration.ofHours(1).toNanos(), () -> state[0]++);
        node.storage().onSnapshotNeeded(_ -> state[0]++);
        return new WeakReference<>(state);
    }
}
