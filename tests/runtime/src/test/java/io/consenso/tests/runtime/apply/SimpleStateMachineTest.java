// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.Schema;
import io.consenso.SimpleStateMachine;
import io.consenso.StateMachine;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

class SimpleStateMachineTest extends ClusterTest<StateMachine> {
    private static final Schema<Long, ?, Long, ?> SCHEMA = Schema.of(Codec.LONG, Codec.LONG);

    private boolean isTyped = true;

    /** A negative amount is added a second later, without its sign. */
    private static final class Sum extends SimpleStateMachine<Long, Long> {
        private long sum;

        Sum() {
            super(SCHEMA);
        }

        @Override
        protected Long apply(Long amount) {
            if (amount == 0) {
                throw new ConsensusException.Rejected("nothing to add");
            } else if (amount < 0) {
                context().schedule("later", context().timeMillis() + 1_000, -amount);
            } else {
                sum += amount;
            }
            return sum;
        }

        @Override
        protected Long answer() {
            assertThatThrownBy(this::context).isInstanceOf(IllegalStateException.class);
            return sum;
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

    private static final class SumOfBytes implements StateMachine {
        private long sum;

        @Override
        public Bytes apply(Command command) {
            sum += command.payload().toLong();
            return Bytes.ofLong(sum);
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.ofLong(sum);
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
        return isTyped ? new Sum() : new SumOfBytes();
    }

    @Override
    public void forget() {}

    @Test
    void hasCommandsAQueryAndTimers() {
        PeerId follower = others(start(3, 1)).getFirst();

        assertThat(add(follower, 2)).isEqualTo(2);
        assertThat(add(follower, -5)).isEqualTo(2);
        assertThatThrownBy(() -> add(follower, 0)).hasMessage("nothing to add");
        assertThat(sum(follower)).isEqualTo(2);
        run(1_500);
        assertThat(cluster.peers()).allSatisfy(peer -> assertThat(sum(peer)).isEqualTo(7));
    }

    @Test
    void continuesTheDataOfAStateMachineWithBytes() {
        isTyped = false;
        PeerId leader = start(3, 1);
        add(leader, 2);
        checkpoint(leader);
        add(leader, 3);
        isTyped = true;
        for (PeerId peer : cluster.peers()) {
            node(peer).kill();
            cluster.restart(peer);
            run(3_000);
            add(peer, 1);
        }
        run(5_000);

        assertThat(cluster.halted()).isEmpty();
        assertThat(cluster.peers()).allSatisfy(peer -> assertThat(sum(peer)).isEqualTo(8));
    }

    private long add(PeerId peer, long amount) {
        return cluster.await(cluster.call(peer, replica -> replica.typed(SCHEMA).propose(amount)), SOON);
    }

    private long sum(PeerId peer) {
        return cluster.await(cluster.call(peer, replica -> replica.typed(SCHEMA).query()), SOON);
    }
}
