// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.PeerId;
import io.consenso.SimpleStateMachine;
import io.consenso.StateMachine;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

/** Tests the call of {@code versionRaised} that precedes the restore of a snapshot. */
class NewVersionEffectsTest extends ClusterTest<StateMachine> {
    private boolean needsState;

    /** A sum, to which a timer adds 100 when the version has risen. */
    private final class Sum extends SimpleStateMachine<Long, Long> {
        private long sum;

        Sum() {
            super(Codec.LONG, Codec.LONG);
        }

        @Override
        protected Long apply(Long command) {
            sum += command;
            return sum;
        }

        @Override
        public void versionRaised(int version) {
            if (needsState && sum == 0) {
                throw new IllegalStateException("no sum");
            }
            effects().schedule("bonus", 0, Bytes.ofLong(100));
            effects().emit(Bytes.ofLong(version));
        }

        @Override
        public Snapshot snapshot() {
            return Bytes.ofLong(sum)::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            sum = Bytes.readFrom(in).toLong();
        }
    }

    @Override
    public StateMachine machine(PeerId peer) {
        return new Sum();
    }

    @Override
    public void forget() {}

    @Test
    void aTimerOfTheNewVersionFiresOnceAndTheReplicaStartsAgain() {
        PeerId only = upgraded();

        startAgain(only);

        assertThat(add(only, 1)).isEqualTo(102);
    }

    @Test
    void aFailureOnTheEmptyStateDoesNotPreventTheRestore() {
        needsState = true;
        PeerId only = upgraded();

        startAgain(only);

        assertThat(add(only, 0)).isEqualTo(101);
    }

    private PeerId upgraded() {
        PeerId only = start(1, 1);
        add(only, 1);
        cluster.options(options.version(2).build());
        startAgain(only);
        runUntil(() -> cluster.status(only).version().application() == 2);
        assertThat(add(only, 0)).isEqualTo(101);
        return only;
    }

    private void startAgain(PeerId peer) {
        node(peer).run(cluster.replica(peer).orElseThrow()::close);
        node(peer).kill();
        cluster.restart(peer);
        run(1);
    }

    private long add(PeerId peer, long amount) {
        return cluster.await(cluster.propose(peer, Bytes.ofLong(amount)), SOON).toLong();
    }
}
