// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.EventPosition;
import io.consenso.PeerId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Starts builds whose codec cannot decode the command of a waiting timer. */
@Tag("slow")
class UndecodableTimersTest extends RemindersTest {
    private static final String NONE = "no such command";

    private boolean isOnDisk = true;

    private void useBuildWithout(String unknown) {
        Codec<String> codec = Codec.of(text -> Bytes.ofUtf8(text).toArray(), bytes -> {
            String text = Bytes.wrap(bytes).toUtf8();
            if (text.equals(unknown)) {
                throw new IllegalArgumentException("unknown command");
            }
            return text;
        });
        machines = _ -> isOnDisk ? new Reminders.OnDisk(1, codec) : new Reminders.InHeap(codec);
    }

    private void deployWithout(String unknown) {
        useBuildWithout(unknown);
        cluster.peers().forEach(peer -> node(peer).kill());
        cluster.peers().forEach(cluster::restart);
        run(5_000);
    }

    private PeerId startWith(int size, String unknown, String... commands) {
        useBuildWithout(unknown);
        PeerId leader = start(size);
        for (String command : commands) {
            execute(leader, command);
        }
        run(1_000);
        cluster.peers().forEach(this::checkpoint);
        return leader;
    }

    private void assertAllRefuse() {
        assertThat(cluster.peers())
                .allSatisfy(
                        peer -> assertThat(cluster.halted().get(peer)).hasStackTraceContaining("The timer is kept"));
    }

    private void refuseGoBackAndReplaceADisk() {
        PeerId peer = startWith(3, NONE, "plan a 1 30000 0", "lease b 30000");
        deployWithout("emit 0");
        assertAllRefuse();
        deployWithout("emit b");
        assertAllRefuse();
        deployWithout(NONE);
        cluster.replaceDisk(peer);
        run(60_000);
        assertThat(subscribe(peer, EventPosition.FIRST).texts).containsExactly("0", "b");
    }

    @Test
    void theFormerBuildFiresTheTimersOnDisk() {
        refuseGoBackAndReplaceADisk();
    }

    @Test
    void theFormerBuildFiresTheTimersInTheHeap() {
        isOnDisk = false;
        refuseGoBackAndReplaceADisk();
    }

    @Test
    void aTimerThatTheExamplesMissHaltsTheReplicaWhenItFires() {
        PeerId peer = startWith(1, NONE, "plan a 10001 9000000 0", "lease b 30000");
        deployWithout("emit 10000");
        assertAllRefuse();
        deployWithout("emit b");
        assertThat(cluster.isHalted(peer)).isFalse();
        run(60_000);
        assertThat(cluster.isHalted(peer)).isTrue();
        deployWithout(NONE);
        assertThat(subscribe(peer, EventPosition.FIRST).texts).containsExactly("b");
    }

    @Test
    void aCommandMayBeRemovedWhenNoTimerHasIt() {
        PeerId peer = startWith(1, NONE, "plan a 10001 9000000 0", "lease longest 30000", "cancel longest");
        deployWithout("emit longest");
        assertThat(execute(peer, "cancel a0")).isEqualTo("true");
    }

    @Test
    void aTimerThatNoBuildCanDecodeStopsNothing() {
        PeerId peer = startWith(1, "emit 0", "plan a 2 30000 0");
        deployWithout("emit 0");
        run(60_000);
        deployWithout("emit 0");
        assertThat(subscribe(peer, EventPosition.FIRST).texts).containsExactly("1");
    }
}
