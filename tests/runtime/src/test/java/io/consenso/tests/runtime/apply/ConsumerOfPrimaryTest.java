// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.EffectSource;
import io.consenso.Effects;
import io.consenso.PeerId;
import io.consenso.PrimaryStateMachine;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConsumerOfPrimaryTest extends ClusterTest<PrimaryStateMachine> {
    private int executions;

    /** Takes 60 ms for a request, and emits it. */
    private final class Echo implements PrimaryStateMachine, EffectSource {
        private final PeerId peer;
        private Effects effects;

        Echo(PeerId peer) {
            this.peer = peer;
        }

        @Override
        public void attach(Effects attached) {
            effects = attached;
        }

        @Override
        public Executed execute(Command request) {
            executions++;
            node(peer).takes(Duration.ofMillis(request.payload().toUtf8().equals("hangs on " + peer) ? 30_000 : 60));
            return new Executed(request.payload(), Bytes.EMPTY);
        }

        @Override
        public void applyUpdate(Bytes update) {
            effects.emit(update);
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.EMPTY;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(InputStream in) {}
    }

    @Override
    public PrimaryStateMachine machine(PeerId peer) {
        return new Echo(peer);
    }

    @Override
    public void forget() {}

    @Test
    void aBackupTakesOverFromAPrimaryThatHangs() {
        PeerId leader = start(3, 1);
        PeerId backup = others(leader).getFirst();
        List<String> events = new ArrayList<>();
        for (PeerId peer : cluster.peers()) {
            var replica = cluster.replica(peer).orElseThrow();
            node(peer)
                    .run(() -> replica.consume(
                            "outbox", event -> events.add(event.value().toUtf8())));
        }
        run(500);
        var _ = send(leader, "hangs on " + leader);
        run(9_000);
        assertThat(cluster.leader()).contains(leader);
        cluster.await(send(backup, "next"), Duration.ofSeconds(3));
        run(30_000);
        cluster.await(send(leader, "last"), SOON);
        run(300);
        assertThat(events).containsSubsequence("next", "last").doesNotHaveDuplicates();
        assertThat(cluster.halted()).isEmpty();
    }

    @Test
    void storedPositionsOutdateNoUpdate() {
        PeerId leader = start(3, 1);
        List<String> events = new ArrayList<>();
        var replica = cluster.replica(leader).orElseThrow();
        node(leader)
                .run(() -> replica.consume(
                        "outbox", event -> events.add(event.value().toUtf8())));
        run(500);
        List<String> requests = IntStream.range(0, 10).mapToObj(String::valueOf).toList();
        requests.forEach(request -> cluster.await(send(leader, request), SOON));
        run(300);
        assertThat(events).isEqualTo(requests);
        assertThat(executions).isEqualTo(requests.size());
    }
}
