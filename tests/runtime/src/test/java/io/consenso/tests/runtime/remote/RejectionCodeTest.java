// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException.Rejected;
import io.consenso.DecidingStateMachine;
import io.consenso.GroupCalls;
import io.consenso.PeerId;
import io.consenso.PrimaryStateMachine;
import io.consenso.ReadMode;
import io.consenso.ReplicatedState;
import io.consenso.StateMachine;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class RejectionCodeTest extends ClusterTest<ReplicatedState> {
    private static final PeerId REMOTE = PeerId.of("remote");
    private static final Bytes REFUSED = Bytes.ofUtf8("refused");
    private static final List<Supplier<ReplicatedState>> STYLES = List.of(Active::new, Deciding::new, Primary::new);

    private Supplier<ReplicatedState> style = Active::new;

    RejectionCodeTest() {
        options.servesClients(true);
    }

    @Override
    public ReplicatedState machine(PeerId peer) {
        return style.get();
    }

    @Override
    public void forget() {}

    @Test
    void reachesEveryCallerInEveryStyle() {
        for (Supplier<ReplicatedState> next : STYLES) {
            style = next;
            start(3, 1);
            cluster.peers()
                    .forEach(peer -> assertCodes(peer, cluster.replica(peer).orElseThrow()));

            SimulatedNode process = node(REMOTE);
            process.start();
            run(1);
            Client client = cluster.await(
                    process.call(() -> CompletableFuture.completedFuture(
                            Client.open(process.transport(), GROUP, ClientOptions.defaults(), process.host()))),
                    SOON);
            assertCodes(REMOTE, client);
        }
    }

    @Test
    void reachesACallerThatFindsItsReplyInASnapshot() {
        options.trailingEntries(0);
        for (Supplier<ReplicatedState> next : STYLES) {
            style = next;
            PeerId leader = start(3, 1);
            PeerId follower = others(leader).getFirst();
            cluster.await(send(follower, "opens the session"), SOON);
            deafen(follower);

            CompletableFuture<Bytes> reply = cluster.propose(follower, REFUSED);
            run(100);
            cluster.await(send(leader, "follows"), SOON);
            others(follower).forEach(this::checkpoint);
            run(100);
            assertThat(reply).isNotDone();
            simulation.network().heal();

            assertCode(reply);
            assertThat(((Base) cluster.machine(follower)).isRestored).isTrue();
        }
    }

    private void assertCodes(PeerId peer, GroupCalls group) {
        assertCode(node(peer).call(() -> group.propose(REFUSED)));
        assertCode(node(peer).call(() -> group.query(REFUSED, ReadMode.LINEARIZABLE)));
    }

    private void assertCode(CompletableFuture<Bytes> reply) {
        assertThatThrownBy(() -> cluster.await(reply, SOON)).isInstanceOfSatisfying(Rejected.class, rejected -> {
            assertThat(rejected.code()).contains("SOLD_OUT");
            assertThat(rejected.reason()).isEqualTo("none are left");
        });
    }

    /** Has no state. Rejects one request and echoes all others. */
    abstract static class Base {
        boolean isRestored;

        public Bytes query(Bytes request) {
            if (request.equals(REFUSED)) {
                throw new Rejected("SOLD_OUT", "none are left");
            }
            return request;
        }

        public ReplicatedState.Snapshot snapshot() {
            return Bytes.EMPTY::writeTo;
        }

        public void restore(InputStream in) {
            isRestored = true;
        }
    }

    private static final class Active extends Base implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            return query(command.payload());
        }
    }

    private static final class Deciding extends Base implements DecidingStateMachine {
        @Override
        public Bytes decide(Bytes command) {
            return query(command);
        }

        @Override
        public Bytes apply(Command command, Bytes decision) {
            return decision;
        }
    }

    private static final class Primary extends Base implements PrimaryStateMachine {
        @Override
        public Executed execute(Command request) {
            return new Executed(request.payload(), query(request.payload()));
        }

        @Override
        public void applyUpdate(Bytes update) {}
    }
}
