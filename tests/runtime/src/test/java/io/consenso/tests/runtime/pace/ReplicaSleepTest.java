// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.pace;

import static io.consenso.runtime.internal.wire.Envelope.Kind.ENGINE;
import static io.consenso.runtime.internal.wire.Envelope.Kind.SLEEP;
import static io.consenso.runtime.internal.wire.Envelope.Kind.WAKE;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Role;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.spi.Entry;
import io.consenso.spi.Frame;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

/** Tests groups that sleep because they are idle. The election timeout is one second. */
class ReplicaSleepTest extends ReplicaTest {
    private static final long IDLE_MILLIS = 20_000;
    private static final PeerId LEARNER = PeerId.of("n4");

    @Test
    void anIdleGroupSendsNothingAndKeepsItsLeader() {
        PeerId leader = startAsleep(3);
        long epoch = cluster.status(leader).epoch();
        long sent = simulation.network().sent();
        run(600_000);
        assertThat(simulation.network().sent()).isEqualTo(sent);
        propose(leader, "a");
        assertThat(cluster.status(leader).epoch()).isEqualTo(epoch);
        assertThat(cluster.leader()).contains(leader);
        assertAllAgree();
    }

    @Test
    void aGroupSleepsAtTheFirstAttemptIfNoHeartbeatFollowsItsLastCommit() {
        options.sleepAfter(Duration.ofMillis(200));
        prepare(3, 1, protocol.engine(Duration.ofSeconds(10)));
        PeerId leader = cluster.start().awaitLeader(Duration.ofMinutes(1));
        propose(leader, "first");
        run(IDLE_MILLIS);
        AtomicLong wakes = new AtomicLong();
        simulation.network().filter((_, _, _, frame) -> {
            wakes.addAndGet(WAKE.isOf(frame) ? 1 : 0);
            return Verdict.DELIVER;
        });

        for (int i = 0; i < 5; i++) {
            proposeMany(leader, 5, "a");
            run(2_000);
        }

        assertThat(wakes).hasValue(0);
        assertFallsAsleep();
    }

    @Test
    void aRequestOnAnyReplicaIsAnsweredAtOnce() {
        PeerId leader = startAsleep(3);
        PeerId follower = others(leader).getFirst();
        long before = simulation.now();
        propose(follower, "a");
        assertThat(simulation.now() - before).isLessThan(Duration.ofMillis(50).toNanos());
        run(IDLE_MILLIS);
        before = simulation.now();
        cluster.await(ask(follower), SOON);
        assertThat(simulation.now() - before).isLessThan(Duration.ofMillis(50).toNanos());
    }

    @Test
    void aPreferredLeaderGetsItsTurnWhileTheGroupSleeps() {
        PeerId preferred = PeerId.of("n3");
        options.preferredLeaders(List.of(preferred)).sleepAfter(Duration.ofSeconds(1));
        start(3);
        run(IDLE_MILLIS);
        assertThat(cluster.leader()).contains(preferred);
        node(preferred).crash();
        run(IDLE_MILLIS);
        restart(preferred);
        run(IDLE_MILLIS);
        assertThat(cluster.leader()).contains(preferred);
        assertFallsAsleep();
    }

    @Test
    void aLocalReadStartsNoElection() {
        PeerId leader = startAsleep(3);
        long epoch = cluster.status(leader).epoch();
        PeerId follower = others(leader).getFirst();
        for (int i = 0; i < 10; i++) {
            cluster.await(cluster.query(follower, Bytes.EMPTY, ReadMode.LOCAL), SOON);
            run(3_000);
            assertThat(cluster.status(follower).leader()).contains(leader);
        }
        assertThat(cluster.status(leader).epoch()).isEqualTo(epoch);
    }

    @Test
    void theOthersElectALeaderWhenTheConnectionToTheLastOneEnds() {
        PeerId leader = startAsleep(3);
        simulation.network().disconnectHints(1);
        node(leader).crash();
        run(3_000);
        assertThat(cluster.leader()).isPresent().isNotEqualTo(Optional.of(leader));
    }

    @Test
    void aRequestFindsANewLeaderEvenIfNobodyNoticedTheEndOfTheLastOne() {
        PeerId leader = startAsleep(3);
        simulation.network().disconnectHints(0);
        node(leader).crash();
        run(60_000);
        cluster.await(send(others(leader).getFirst(), "a"), Duration.ofSeconds(5));
        assertThat(cluster.leader()).isPresent().isNotEqualTo(Optional.of(leader));
    }

    @Test
    void theOthersSleepWhileAMemberIsDownAndWakeUpWhenItReturns() {
        PeerId leader = start(3);
        propose(leader, "a");
        PeerId down = others(leader).getFirst();
        node(down).crash();
        propose(leader, "b");
        run(3 * IDLE_MILLIS);
        List<PeerId> receivers = new ArrayList<>();
        simulation.network().filter((_, to, _, _) -> {
            receivers.add(to);
            return Verdict.DELIVER;
        });
        long sent = simulation.network().sent();
        run(600_000);
        // The leader repeats its request after each sleepAfter.
        assertThat(simulation.network().sent() - sent).isLessThanOrEqualTo(40);
        assertThat(receivers).isSubsetOf(down);
        restart(down);
        run(5_000);
        assertThat(texts(down)).isEqualTo(texts(leader));
        run(3 * IDLE_MILLIS);
        sent = simulation.network().sent();
        run(60_000);
        assertThat(simulation.network().sent()).isEqualTo(sent);
    }

    /** The entries in memory are the newest ones. So if the last entry is read from the disk, none is in memory. */
    @Test
    void aSleepingReplicaKeepsNoEntriesInMemory() {
        Map<PeerId, Long> highestRead = new HashMap<>();
        prepare(3, 1);
        cluster.storage((node, storage) -> onRead(storage, index -> highestRead.merge(node.peer(), index, Math::max)));
        PeerId leader = cluster.start().awaitLeader(SOON);
        PeerId down = others(leader).getFirst();
        node(down).crash();
        propose(leader, "sent from memory");
        restart(down);
        assertAllAgree();
        assertThat(highestRead.keySet()).isSubsetOf(down);

        node(down).crash();
        propose(leader, "sent from the disk");
        run(3 * IDLE_MILLIS);
        long last = log(leader).lastIndex();
        restart(down);
        assertAllAgree();
        // With Multi-Paxos, a follower may send the missing entries.
        assertThat(others(down)).extracting(highestRead::get).contains(last);
    }

    /** Returns a storage that reports the index of each entry that is read. */
    private static Storage onRead(Storage storage, LongConsumer read) {
        return new ForwardingStorage(storage) {
            @Override
            public Log log(String group) {
                Log log = super.log(group);
                InvocationHandler reporting = (_, method, arguments) -> {
                    Object result = method.invoke(log, arguments);
                    if (method.getName().equals("entries")) {
                        ((List<?>) result).forEach(entry -> read.accept(((Entry) entry).index()));
                    }
                    return result;
                };
                return (Log) Proxy.newProxyInstance(Log.class.getClassLoader(), new Class<?>[] {Log.class}, reporting);
            }
        };
    }

    /** Ends all connections of the member, like a transport that hears nothing from the other side. */
    private void cutOff(PeerId peer) {
        simulation.network().disconnectHints(1);
        others(peer).forEach(other -> simulation.network().reset(peer, other));
        simulation.network().isolate(peer);
    }

    @Test
    void aLeaderThatWasCutOffWhileItSleptCatchesUp() {
        PeerId old = startAsleep(3);
        cutOff(old);
        PeerId other = others(old).getFirst();
        propose(other, "b");
        run(3 * IDLE_MILLIS);
        simulation.network().heal();
        run(10_000);
        assertThat(texts(old)).isEqualTo(texts(other));
        assertThat(cluster.status(old).role()).isNotEqualTo(Role.LEADER);
    }

    @Test
    void aLearnerThatWasCutOffCatchesUpWhileTheOthersSleep() {
        PeerId leader = startWithLearner();
        cutOff(LEARNER);
        propose(leader, "b");
        run(4 * IDLE_MILLIS);
        simulation.network().heal();
        run(10_000);
        assertThat(texts(LEARNER)).isEqualTo(texts(leader));
    }

    /** Nobody notices the end of the leader's connections. */
    @Test
    void aRequestOnALearnerFindsANewLeader() {
        PeerId leader = startWithLearner();
        simulation.network().disconnectHints(0);
        node(leader).crash();
        run(60_000);
        cluster.await(send(LEARNER, "a"), Duration.ofSeconds(5));
    }

    @Test
    void aLearnerThatWasRemovedDoesNotKeepTheOthersAwake() {
        PeerId leader = startWithLearner();
        cluster.crash(LEARNER);
        cluster.await(cluster.changeMembership(leader, now -> now.without(LEARNER)), SOON);
        restart(LEARNER);
        run(2 * IDLE_MILLIS);
        AtomicLong sent = new AtomicLong();
        simulation.network().filter((from, _, _, _) -> {
            sent.addAndGet(from.equals(LEARNER) ? 0 : 1);
            return Verdict.DELIVER;
        });
        run(60_000);
        assertThat(sent).hasValue(0);
    }

    @Test
    void followersThatRefuseToSleepStartNoElection() {
        PeerId leader = startWithShortTimeout();
        long epoch = cluster.status(leader).epoch();
        for (int i = 0; i < 300; i++) {
            for (PeerId peer : others(leader)) {
                var _ = cluster.query(peer, Bytes.EMPTY, ReadMode.LOCAL);
            }
            run(10);
        }
        assertThat(cluster.leader()).contains(leader);
        assertThat(cluster.status(leader).epoch()).isEqualTo(epoch);
    }

    @Test
    void lostRequestsToSleepStartNoElection() {
        PeerId leader = startWithShortTimeout();
        long epoch = cluster.status(leader).epoch();
        dropWhere(SLEEP::isOf, leader);
        run(5_000);
        assertThat(cluster.leader()).contains(leader);
        assertThat(cluster.status(leader).epoch()).isEqualTo(epoch);
    }

    @Test
    void lateFramesThatWakeOnlyTheFollowersStartNoElection() {
        PeerId leader = start(3);
        Map<PeerId, Frame> last = new HashMap<>();
        simulation.network().filter((from, to, _, frame) -> {
            if (from.equals(leader) && ENGINE.isOf(frame)) {
                last.put(to, Frame.of(frame));
            }
            return Verdict.DELIVER;
        });
        run(IDLE_MILLIS);
        long epoch = cluster.status(leader).epoch();

        simulation.network().filter((_, to, _, _) -> to.equals(leader) ? Verdict.DROP : Verdict.DELIVER);
        node(leader)
                .run(() -> others(leader).forEach(to -> node(leader).transport().send(GROUP, to, last.get(to))));
        run(50);
        simulation.network().unfilter();
        run(5_000);

        assertThat(cluster.leader()).contains(leader);
        assertThat(cluster.status(leader).epoch()).isEqualTo(epoch);
    }

    @Test
    void aNewLearnerThatLacksTheEntryThatAddsItCatchesUpWhileTheOthersSleep() {
        prepare(4, 1);
        cluster.voters(_ -> others(LEARNER)).joining(List.of(LEARNER)).start();
        PeerId leader = cluster.awaitLeader(SOON);
        propose(leader, "a");
        var _ = cluster.changeMembership(leader, now -> now.withLearner(LEARNER, "n4"));
        runUntil(() -> cluster.status(leader).membership().contains(LEARNER));
        simulation.network().isolate(LEARNER);
        cutOff(LEARNER);
        run(3 * IDLE_MILLIS);
        assertThat(texts(LEARNER)).isEmpty();
        simulation.network().heal();
        run(IDLE_MILLIS);
        assertThat(texts(LEARNER)).containsExactly("a");
    }

    @Test
    void aMemberThatSleptThroughCommandsCatchesUp() {
        PeerId leader = startAsleep(3);
        PeerId deaf = others(leader).getFirst();
        deafen(deaf);
        propose(leader, "b");
        run(3 * IDLE_MILLIS);
        simulation.network().heal();
        run(IDLE_MILLIS);
        assertThat(texts(deaf)).isEqualTo(texts(leader));
    }

    @Test
    void aLeaderThatSleptThroughAnElectionStepsDown() {
        PeerId old = startAsleep(3);
        deafen(old);
        PeerId other = others(old).getFirst();
        propose(other, "b");
        run(3 * IDLE_MILLIS);
        assertThat(cluster.status(old).role()).isEqualTo(Role.LEADER);
        simulation.network().heal();
        run(IDLE_MILLIS);
        assertThat(cluster.status(old).role()).isEqualTo(Role.FOLLOWER);
        assertThat(texts(old)).isEqualTo(texts(other));
    }

    @Test
    void aGroupSleepsAfterItsWitnessHasMissedEntries() {
        PeerId witness = PeerId.of("n3");
        prepare(3, 1);
        cluster.witnesses(witness).start();
        PeerId leader = cluster.awaitLeader(SOON);
        cluster.crash(witness);
        propose(leader, "a");
        run(2_000);
        restart(witness);
        assertFallsAsleep();
        assertThat(cluster.status(witness).commitIndex())
                .isGreaterThanOrEqualTo(cluster.status(leader).commitIndex() - 1);
    }

    @Test
    void aRemovedLearnerFallsSilent() {
        PeerId leader = startWithLearner();
        cluster.crash(LEARNER);
        cluster.await(cluster.changeMembership(leader, now -> now.without(LEARNER)), SOON);
        run(IDLE_MILLIS);
        restart(LEARNER);
        assertFallsAsleep();
    }

    @Test
    void aRemovedVoterThatRestartsFallsSilent() {
        PeerId leader = start(4);
        PeerId removed = others(leader).getFirst();
        cluster.await(cluster.changeMembership(leader, now -> now.without(removed)), SOON);
        run(2_000);
        cluster.crash(removed);
        restart(removed);
        assertFallsAsleep();
    }

    @Test
    void aRemovedFounderWithAnEmptyDiskDoesNotKeepTheOthersAwake() {
        PeerId leader = start(4);
        PeerId removed = others(leader).getFirst();
        cluster.await(cluster.changeMembership(leader, now -> now.without(removed)), SOON);
        cluster.crash(removed);
        node(removed).disk().wipe();
        cluster.restart(removed);
        run(3 * IDLE_MILLIS);
        AtomicLong sent = new AtomicLong();
        simulation.network().filter((_, _, _, frame) -> {
            sent.addAndGet(ENGINE.isOf(frame) ? 1 : 0);
            return Verdict.DELIVER;
        });
        run(IDLE_MILLIS);
        assertThat(sent).hasValue(0);
    }

    @Test
    void theEndOfAConnectionToAnotherNodeWakesNobody() {
        PeerId leader = startAsleep(3);
        long sent = simulation.network().sent();
        simulation.network().reset(leader, PeerId.of("other"));
        run(IDLE_MILLIS);
        assertThat(simulation.network().sent()).isEqualTo(sent);
    }

    private void assertFallsAsleep() {
        run(3 * IDLE_MILLIS);
        long sent = simulation.network().sent();
        run(IDLE_MILLIS);
        assertThat(simulation.network().sent()).as(cluster::describe).isEqualTo(sent);
    }

    private PeerId startWithShortTimeout() {
        options.sleepAfter(Duration.ofSeconds(1));
        prepare(3, 1, protocol.engine(Duration.ofMillis(100)));
        PeerId leader = cluster.start().awaitLeader(SOON);
        propose(leader, "a");
        return cluster.awaitLeader(SOON);
    }

    private PeerId startWithLearner() {
        prepare(4, 1);
        cluster.voters(_ -> others(LEARNER)).joining(List.of(LEARNER)).start();
        runUntil(() -> cluster.leader().isPresent());
        PeerId leader = cluster.leader().orElseThrow();
        cluster.await(cluster.changeMembership(leader, now -> now.withLearner(LEARNER, "n4")), SOON);
        run(2 * IDLE_MILLIS);
        return leader;
    }

    private PeerId startAsleep(int size) {
        PeerId leader = start(size);
        propose(leader, "first");
        run(IDLE_MILLIS);
        return leader;
    }

    @Test
    void aGroupWithAWitnessSleeps() {
        prepare(3, 1);
        cluster.witnesses(PeerId.of("n3")).start();
        propose(cluster.awaitLeader(SOON), "a");
        run(3 * IDLE_MILLIS);
        long sent = simulation.network().sent();
        run(60_000);
        assertThat(simulation.network().sent()).isEqualTo(sent);
    }
}
