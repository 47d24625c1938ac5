// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Codec;
import io.consenso.PeerId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UndecodableEventsTest extends RemindersTest {
    private <E> List<E> consume(PeerId peer, Codec<E> codec) {
        List<E> handled = new ArrayList<>();
        node(peer)
                .run(() -> replica(peer)
                        .typed(Reminders.SCHEMA.withEvents(codec))
                        .consume("mail", event -> handled.add(event.value())));
        run(30_000);
        return handled;
    }

    @Test
    void aConsumerWaitsForABuildThatDecodesTheEvent() {
        machines = _ -> new Reminders.InHeap();
        PeerId peer = start(1);
        execute(peer, "emit a");
        execute(peer, "emit 12345678");
        assertThat(consume(peer, Codec.LONG)).isEmpty();
        checkpoint(peer);
        restartAll();
        assertThat(consume(peer, Codec.UTF8)).containsExactly("a", "12345678");
    }
}
