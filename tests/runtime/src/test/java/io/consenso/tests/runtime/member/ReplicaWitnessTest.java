// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Role;
import io.consenso.spi.Entry;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests groups in which n1 and n2 have the data and n3 is a witness. */
class ReplicaWitnessTest extends ReplicaTest {
    private static final PeerId N1 = PeerId.of("n1");
    private static final PeerId N2 = PeerId.of("n2");
    private static final PeerId WITNESS = PeerId.of("n3");
    private static final PeerId N4 = PeerId.of("n4");

    /** Starts the group and returns its leader. If there is a fourth replica, it waits to join. */
    private PeerId startWithWitness(int size, long seed, PeerId... witnesses) {
        prepare(size, seed);
        List<PeerId> founders = cluster.peers().subList(0, 3);
        cluster.voters(_ -> founders)
                .joining(cluster.peers().subList(3, size))
                .witnesses(witnesses)
                .start();
        runUntil(() -> cluster.leader().isPresent());
        return cluster.leader().orElseThrow();
    }

    private static PeerId otherThan(PeerId leader) {
        return leader.equals(N1) ? N2 : N1;
    }

    private Membership change(PeerId leader, UnaryOperator<Membership> change) {
        return cluster.await(cluster.changeMembership(leader, change), Duration.ofSeconds(60));
    }

    private void assertHasNoCommands(PeerId peer) {
        assertThat(log(peer).entries(log(peer).firstIndex(), Long.MAX_VALUE, Long.MAX_VALUE))
                .noneMatch(entry -> entry.kind() == Entry.Kind.COMMANDS);
    }

    @Test
    void s69_theGroupSurvivesTheLossOfEitherReplicaWithData() {
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            PeerId leader = startWithWitness(3, seed, WITNESS);
            PeerId other = otherThan(leader);
            proposeMany(leader, 20, "with both");
            cluster.crash(leader);
            propose(other, "without the first leader");
            restart(leader);
            runUntil(() -> texts(leader).equals(texts(other)));
            run(3_000);
            cluster.crash(other);
            propose(leader, "without the other");
            assertThat(texts(leader)).hasSize(22);
            assertThat(cluster.status(WITNESS).role()).isEqualTo(Role.WITNESS);
            assertHasNoCommands(WITNESS);
        }
    }

    @Test
    void s69_aWitnessReceivesLittleAndRefusesRequests() {
        PeerId leader = startWithWitness(3, 1, WITNESS);
        AtomicLong bytes = new AtomicLong();
        simulation.network().filter((_, to, _, frame) -> {
            bytes.addAndGet(to.equals(WITNESS) ? frame.length() : 0);
            return Verdict.DELIVER;
        });
        String large = "x".repeat(10_000);
        proposeMany(leader, 100, large);
        cluster.crash(otherThan(leader));
        proposeMany(leader, 100, large);
        assertThat(bytes.get()).isLessThan(100_000);
        for (CompletableFuture<Bytes> refused :
                List.of(send(WITNESS, "a"), ask(WITNESS), cluster.query(WITNESS, Bytes.EMPTY, ReadMode.LOCAL))) {
            assertThat(failureOf(refused))
                    .isInstanceOfSatisfying(
                            ConsensusException.NotLeader.class,
                            refusal -> assertThat(refusal.leader()).contains(leader));
        }
    }

    @Test
    void s69_aWitnessThatNeedsASnapshotReceivesNoData() {
        options.trailingEntries(0);
        PeerId leader = startWithWitness(3, 1, WITNESS);
        cluster.crash(WITNESS);
        proposeMany(leader, 20, "a");
        checkpoint(leader);
        checkpoint(otherThan(leader));
        propose(leader, "b");
        restart(WITNESS);
        runUntil(() -> cluster.status(WITNESS).snapshotIndex() > 0);
        assertThat(snapshots(WITNESS).latest().orElseThrow().length()).isLessThan(100);
        cluster.crash(otherThan(leader));
        propose(leader, "with the witness");
    }

    /** The others delete each entry before the witness could answer their offer of a snapshot. */
    @Test
    @Tag("long")
    void aWitnessCatchesUpUnderLoadWhileTheOthersKeepNoLog() {
        options.snapshotEvery(1, 1 << 20, Duration.ofHours(1)).trailingEntries(0);
        PeerId leader = startWithWitness(4, 1, N4);
        LinkOptions far = LinkOptions.reliable().withDelay(Duration.ofMillis(30), Duration.ofNanos(1_000));
        for (PeerId peer : others(N4)) {
            simulation.network().options(peer, N4, far);
            simulation.network().options(N4, peer, far);
        }
        proposeMany(leader, 20, "before");
        var _ = cluster.changeMembership(leader, now -> now.withWitness(N4, "n4"));
        for (int i = 0; i < 1_000; i++) {
            var ignored = send(leader, "during");
            run(2);
        }
        assertThat(cluster.status(leader).membership().voters()).contains(N4);

        long before = cluster.status(leader).commitIndex();
        run(15_000);
        propose(leader, "after");
        runUntil(() -> log(leader).firstIndex() > before);
    }

    @Test
    void s69_aWitnessIsReplacedUnderLoad() {
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            PeerId leader = startWithWitness(4, seed, WITNESS, N4);
            CompletableFuture<Membership> changed =
                    cluster.changeMembership(leader, now -> now.without(WITNESS).withWitness(N4, "n4"));
            List<CompletableFuture<Bytes>> replies = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                replies.add(send(otherThan(leader), "during" + i));
                run(2);
            }
            assertThat(cluster.await(changed, SOON).witnesses()).containsExactly(N4);
            replies.forEach(reply -> cluster.await(reply, SOON));
            cluster.crash(WITNESS);
            cluster.crash(otherThan(leader));
            propose(leader, "with the new witness");
            assertHasNoCommands(N4);
        }
    }

    @Test
    void s69_aReplicaWithALostDiskIsReplaced() {
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            PeerId leader = startWithWitness(3, seed, WITNESS);
            PeerId lost = otherThan(leader);
            proposeMany(leader, 20, "before");
            cluster.joinWithEmptyDisk(lost);
            change(leader, now -> now.without(lost));
            change(leader, now -> now.withVoter(lost, ""));
            runUntil(() -> texts(lost).equals(texts(leader)));
            run(3_000);
            cluster.crash(leader);
            propose(lost, "after");
        }
    }

    @Test
    void aReplicaThatWasStartedAsAnotherKindOfMemberHalts() {
        PeerId leader = startWithWitness(4, 1, WITNESS);
        var unused = cluster.changeMembership(leader, now -> now.withWitness(N4, "n4"));
        runUntil(() -> cluster.halted().containsKey(N4));
        assertThat(cluster.halted().get(N4)).hasMessageContaining("n4 is a witness of this group");

        PeerId second = startWithWitness(4, 1, WITNESS, N4);
        unused = cluster.changeMembership(second, now -> now.withVoter(N4, "n4"));
        runUntil(() -> cluster.halted().containsKey(N4));
        assertThat(cluster.halted().get(N4)).hasMessageContaining("n4 was started as a witness");
        propose(second, "the group goes on");
    }

    @Test
    void aWitnessDoesNotBecomeAnotherKindOfMember() {
        PeerId leader = startWithWitness(3, 1, WITNESS);
        assertThat(failureOf(cluster.changeMembership(leader, now -> now.withVoter(WITNESS, ""))))
                .isInstanceOf(ConsensusException.ChangeRefused.class)
                .hasMessageContaining("n3 is a witness; to change this");
    }

    /** A removed witness can still ask for missing entries. */
    @Test
    void aRemovedWitnessReceivesNoCommands() {
        PeerId leader = startWithWitness(4, 1, WITNESS, N4);
        change(leader, now -> now.without(WITNESS).withWitness(N4, "n4"));
        proposeMany(leader, 20, "a");
        change(leader, now -> now.without(N4));
        run(5_000);
        assertThat(cluster.halted()).isEmpty();
        assertHasNoCommands(WITNESS);
    }

    /** After a restart from a snapshot, the members do not know what kind of member has been removed. */
    @Test
    void aRemovedWitnessThatTheMembersHaveForgottenStoresNoCommands() {

        PeerId leader = startWithWitness(3, 1, WITNESS);
        propose(leader, "first");
        deafen(WITNESS);
        proposeMany(leader, 20, "a");
        change(leader, now -> now.without(WITNESS));
        // The witness hears that it lacks entries, but cannot request them yet.
        simulation.network().connect((from, _) -> !from.equals(WITNESS));
        run(500);
        for (PeerId member : others(WITNESS)) {
            checkpoint(member);
            cluster.crash(member);
            restart(member);
        }
        propose(leader, "after the snapshot");

        simulation.network().heal();
        run(10_000);

        assertThat(cluster.halted()).isEmpty();
        assertHasNoCommands(WITNESS);
    }

    @Test
    void aRemovedWitnessDoesNotReturnAsAFullMemberWithItsDisk() {
        PeerId leader = startWithWitness(4, 1, WITNESS, N4);
        change(leader, now -> now.without(WITNESS).withWitness(N4, "n4"));
        change(leader, now -> now.without(N4));
        run(3_000);
        cluster.crash(N4);
        cluster.witnesses(WITNESS);
        restart(N4);
        assertThat(cluster.halted().get(N4)).hasMessageContaining("this storage belongs to a witness");
    }
}
