// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.spi.Storage.CompactionAdvice;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A replica in a dispute gives no snapshot. So the member that can decide the dispute needs its log. */
class DisputedLogTest extends BuildsTest {
    private final Map<PeerId, Consumer<CompactionAdvice>> listeners = new HashMap<>();

    @Test
    void anAdviceRemovesNoEntryDuringADispute() {
        options.servesClients(true);
        prepare(3, 1);
        cluster.storage((node, storage) -> new ForwardingStorage(storage) {
            @Override
            public void onCompactionAdvised(Consumer<CompactionAdvice> listener) {
                listeners.put(node.peer(), listener);
            }
        });
        PeerId wrong = cluster.start().awaitLeader(SOON);
        PeerId right = others(wrong).get(0);
        PeerId absent = others(wrong).get(1);
        add(wrong, 1);
        run(1_000);
        cluster.crash(absent);
        for (int i = 0; i < 10; i++) {
            add(wrong, 1);
        }
        run(100);
        long index = checkpoint(right).index();
        cluster.machine(wrong).hidden = 7;
        check();
        runUntil(() -> !replica(right).divergences().isEmpty());

        Consumer<CompactionAdvice> listener = Objects.requireNonNull(listeners.get(right));
        node(right).run(() -> listener.accept(new CompactionAdvice(GROUP, index, Long.MAX_VALUE)));
        run(100);
        cluster.crash(wrong);
        cluster.restart(absent);
        run(15_000);

        assertThat(cluster.machine(absent).balance).isEqualTo(11);
    }
}
