// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static io.consenso.runtime.internal.wire.Envelope.Kind.ENGINE;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.SimulatedNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the ids of groups and histories with upgrades, witnesses and former members. */
class GroupIdentityLimitsTest extends HistoryTest {

    @Test
    void aFoundingWitnessLearnsTheIdOfItsGroup() {
        prepare(3, 1);
        cluster.witnesses(N3).start();
        PeerId leader = cluster.awaitLeader(SOON);
        run(1_000);
        propose(leader, "first");
        run(10_000);
        assertThat(identity(N3)).isEqualTo(identity(leader));
    }

    /** Forms the group again without its witness, which keeps the data of the first group. Returns the leader. */
    private PeerId formAgainWithoutTheWitness() {
        cluster.peers().forEach(cluster::crash);
        cluster.formWithout(N3);
        others(N3).forEach(cluster::loseDisk);
        runUntil(() -> cluster.leader().isPresent());
        PeerId second = cluster.leader().orElseThrow();
        cluster.await(cluster.changeMembership(second, now -> now.without(N3)), SOON);
        propose(second, "of the second group");
        runUntil(() -> identity(second).groupId() != 0);
        return second;
    }

    @Test
    void aWitnessWithTheDataOfAnEarlierGroupIsNotAdded() {
        prepare(3, 1);
        cluster.witnesses(N3).start();
        PeerId leader = cluster.awaitLeader(SOON);
        run(1_000);
        cluster.await(cluster.changeMembership(leader, now -> now.without(N3)), SOON);
        run(1_000);
        PeerId second = formAgainWithoutTheWitness();
        restart(N3);
        CompletableFuture<?> added = cluster.changeMembership(second, now -> now.withWitness(N3, ""));
        run(30_000);
        assertThat(cluster.halted()).isEmpty();
        assertThat(failureOf(added)).isInstanceOf(ConsensusException.ChangeRefused.class);
    }

    @Test
    void aWitnessOfAnEarlierGroupHaltsNoMember() {
        prepare(3, 1);
        cluster.witnesses(N3).start();
        PeerId leader = cluster.awaitLeader(SOON);
        run(1_000);
        for (int i = 0; i < 3; i++) {
            proposeMany(leader, 10, "of the first group ");
            cluster.await(cluster.changeMembership(leader, now -> now.without(N3)), SOON);
            cluster.await(cluster.changeMembership(leader, now -> now.withWitness(N3, "")), SOON);
        }
        run(1_000);
        PeerId second = formAgainWithoutTheWitness();
        restart(N3);
        var _ = cluster.changeMembership(second, now -> now.withWitness(N3, ""));
        run(30_000);
        assertThat(cluster.halted()).isEmpty();
    }

    @Test
    void aNewClientDoesNotTakeTheHistoryOfAFormerMemberWithoutALeader() {
        form();
        cluster.peers().forEach(cluster::crash);
        recover(N2);
        propose(N2, "recovered");
        restart(N1);
        simulation.network().clog(N2, NEW, Duration.ofMillis(50));
        cluster.await(remotely(NEW, client -> client.query(Bytes.EMPTY, ReadMode.LOCAL)), SOON);
        cluster.await(submit(NEW, "of the new client"), SOON);
    }

    @Test
    void theOnlyFounderRejoinsAfterItHasRemovedTheGroup() {
        Set<PeerId> removing = new HashSet<>();
        prepare(3, 1);
        cluster.voters(_ -> List.of(N1))
                .joining(List.of(N2, N3))
                .storage((node, storage) -> removing.remove(node.peer()) ? withoutGroup(storage) : storage)
                .start();
        propose(N1, "first");
        cluster.await(cluster.changeMembership(N1, now -> now.withVoter(N2, "").withVoter(N3, "")), SOON);
        cluster.await(cluster.transferLeadership(N1, N2), SOON);
        propose(N2, "second");
        cluster.await(cluster.changeMembership(N2, now -> now.without(N1)), SOON);
        cluster.crash(N1);
        removing.add(N1);
        cluster.joining(List.of(N1, N2, N3));
        restart(N1);
        simulation
                .network()
                .filter((_, to, _, frame) -> to.equals(N1) && ENGINE.isOf(frame) ? Verdict.DROP : Verdict.DELIVER);
        CompletableFuture<?> added = cluster.changeMembership(N2, now -> now.withVoter(N1, ""));
        runUntil(() -> replica(N1).identity().isPresent());
        run(100);
        // It knows only the founders, and its name is that of the only one.
        cluster.crash(N1);
        restart(N1);
        CompletableFuture<Bytes> early = send(N1, "third");
        run(3_000);
        assertThat(early).isNotDone();
        assertThat(cluster.status(N1).commitIndex()).isZero();
        simulation.network().unfilter();
        assertThat(cluster.await(early, SOON).toLong()).isEqualTo(3);
        assertThat(cluster.halted()).isEmpty();
        cluster.await(added, SOON);
    }

    @Test
    void aClientWaitsForARestartOfItsGroupWhileAFormerMemberRuns() {
        form();
        cluster.peers().forEach(cluster::crash);
        recover(N2);
        cluster.await(submit(NEW, "recovered"), SOON);
        restart(N1);
        cluster.crash(N2);
        run(500);
        CompletableFuture<Bytes> during = submit(NEW, "during a restart");
        run(3_000);
        restart(N2);
        cluster.await(during, SOON);
    }

    @Test
    void aClientSendsNoQueriesToAReplicaThatIsNotAMember() {
        form();
        cluster.peers().forEach(cluster::crash);
        cluster.loseDisk(N1);
        others(N1).forEach(peer -> simulation.network().reset(peer, OLD));
        simulation.network().reset(N1, OLD);
        for (int i = 0; i < 100; i++) {
            var _ = remotely(OLD, client -> client.query(Bytes.EMPTY));
        }
        run(2_000);
        long before = simulation.network().sent();
        run(1_000);
        assertThat(simulation.network().sent() - before).isLessThan(300);
    }

    @Test
    void aClientFindsNewMembersThroughAWitness() {
        findNewMembersThroughAWitness();
    }

    private void findNewMembersThroughAWitness() {
        PeerId n4 = PeerId.of("n4");
        PeerId n5 = PeerId.of("n5");
        prepare(5, 1);
        cluster.voters(_ -> List.of(N1, N2, N3))
                .witnesses(N3)
                .joining(List.of(n4, n5))
                .start();
        PeerId leader = cluster.awaitLeader(SOON);
        run(1_000);
        SimulatedNode process = node(OLD);
        process.start();
        run(1);
        Set<PeerId> known = new HashSet<>(Set.of(N3));
        process.run(() -> {
            Transport seeded = new ForwardingTransport(process.transport()) {
                @Override
                public Set<PeerId> peers() {
                    return Set.copyOf(known);
                }

                @Override
                public void connect(PeerId peer, String address) {
                    known.add(peer);
                }
            };
            clients.put(OLD, Client.open(seeded, GROUP, ClientOptions.defaults(), process.host()));
        });
        run(1);
        cluster.await(submit(OLD, "first"), SOON);
        cluster.await(
                cluster.changeMembership(
                        leader,
                        now -> now.withVoter(n4, "")
                                .withVoter(n5, "")
                                .without(N1)
                                .without(N2)),
                SOON);
        run(3_000);
        cluster.crash(N1);
        cluster.crash(N2);
        propose(n4, "the group is well");
        cluster.await(submit(OLD, "second"), SOON);
    }

    private static Storage withoutGroup(Storage storage) {
        try {
            storage.removeGroup(GROUP);
            return storage;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
