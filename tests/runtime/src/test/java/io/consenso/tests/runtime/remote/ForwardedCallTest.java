// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.client.Admin;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.runtime.ReplicaAdmin;
import io.consenso.spi.Frame;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.LinkOptions;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests administrative calls through a member that does not lead. */
class ForwardedCallTest extends RemoteTest {
    private static final String CHANNEL = "reply/reply/" + GROUP;

    private <T> CompletableFuture<T> at(PeerId peer, Function<ReplicaAdmin, CompletableFuture<T>> call) {
        return cluster.call(peer, replica -> call.apply(replica.admin()));
    }

    private Membership change(PeerId peer, UnaryOperator<Membership> change) {
        Membership now = cluster.await(at(peer, ReplicaAdmin::members), SOON);
        return cluster.await(at(peer, admin -> admin.changeMembership(change.apply(now))), SOON);
    }

    private void transfer(PeerId through, PeerId to) {
        cluster.await(at(through, admin -> admin.transferLeadership(to)), SOON);
        assertThat(cluster.awaitLeader(SOON)).isEqualTo(to);
    }

    /** Lets the client reach only this member. */
    private void reachOnly(PeerId member) {
        others(member).forEach(peer -> simulation.network().cut(REMOTE, peer));
    }

    @Test
    void aWitnessTransfersAndReplacesADisk() {
        prepare(5, 1);
        PeerId witness = cluster.peer(5);
        PeerId leader = cluster.witnesses(witness).start().awaitLeader(SOON);
        List<PeerId> followers = others(leader, witness);
        propose(leader, "a");
        run(500);

        transfer(witness, followers.getFirst());
        cluster.loseDisk(leader);

        assertThat(cluster.await(at(witness, admin -> admin.replaceStorage(leader)), SOON)
                        .voters())
                .hasSize(5);
        runUntil(() -> texts(leader).equals(List.of("a")));
    }

    @Test
    void aFollowerRemovesTheLeaderAndThenItself() {
        PeerId leader = start(4);
        assertThat(change(others(leader).getFirst(), now -> now.without(leader)).voters())
                .containsExactlyElementsOf(others(leader));

        runUntil(() -> cluster.leader().filter(next -> !next.equals(leader)).isPresent());
        PeerId follower = others(leader, cluster.leader().orElseThrow()).getFirst();
        assertThat(change(follower, now -> now.without(follower)).voters())
                .containsExactlyElementsOf(others(leader, follower));
    }

    @Test
    void refusalsArriveAndTheDirectCallStillFailsOnAFollower() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();

        assertThat(failureOf(at(follower, admin -> admin.replaceStorage(PeerId.of("nobody")))))
                .isInstanceOf(ConsensusException.ChangeRefused.class)
                .hasMessageContaining("nobody is not a member");
        assertThat(failureOf(at(follower, admin -> admin.transferLeadership(PeerId.of("nobody")))))
                .isInstanceOf(ConsensusException.NotLeader.class)
                .hasMessageContaining("not a voter");
        assertThat(failureOf(cluster.changeMembership(follower, now -> now.without(leader))))
                .isInstanceOf(ConsensusException.NotLeader.class);
    }

    @Test
    void aCallWaitsForTheNextLeaderAndFailsWithoutOne() {
        PeerId leader = start(3);
        List<PeerId> followers = others(leader);
        Membership before = cluster.status(leader).membership();
        cluster.crash(leader);

        assertThat(cluster.await(at(followers.get(0), admin -> admin.changeMembership(before.without(leader))), SOON)
                        .voters())
                .containsExactlyElementsOf(followers);

        cluster.crash(followers.get(1));
        run(3_000);
        assertThat(failureOf(at(followers.get(0), ReplicaAdmin::members)))
                .isInstanceOf(ConsensusException.NotLeader.class)
                .hasMessageContaining("knows no leader");
    }

    @Test
    void copiesOfACallAreNotExecutedEvenAfterARestartOfTheLeader() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        run(500);
        List<Bytes> sent = new ArrayList<>();
        simulation.network().filter((from, _, group, frame) -> {
            if (group.equals(CHANNEL) && from.equals(follower)) {
                sent.add(frame);
            }
            return Verdict.DELIVER;
        });
        transfer(follower, follower);
        simulation.network().unfilter();
        assertThat(sent).isNotEmpty();

        for (int restarts = 0; restarts < 2; restarts++) {
            run(1_000);
            transfer(leader, leader);
            run(1_000);
            node(follower)
                    .run(() ->
                            sent.forEach(frame -> node(follower).transport().send(CHANNEL, leader, Frame.of(frame))));
            run(2_000);
            assertThat(cluster.leader()).contains(leader);
            cluster.crash(leader);
            restart(leader);
            run(5_000);
        }
    }

    @Test
    void lostAndRepeatedFramesDoNotFailAChange() {
        PeerId leader = start(5);
        List<PeerId> followers = others(leader);
        LinkOptions bad = LinkOptions.reliable().withLoss(0.3).withDuplication(0.5);
        simulation.network().options(leader, followers.getFirst(), bad);
        simulation.network().options(followers.getFirst(), leader, bad);

        for (PeerId removed : followers.subList(1, 3)) {
            assertThat(change(followers.getFirst(), now -> now.without(removed)).contains(removed))
                    .isFalse();
        }
    }

    @Test
    void theOutcomeIsUnknownIfTheLeaderOrTheCallerStopsDuringTheCall() {
        PeerId leader = start(3);
        List<PeerId> followers = others(leader);
        Membership more = cluster.status(leader).membership().withVoter(PeerId.of("silent"), "");
        List<CompletableFuture<Membership>> calls = followers.stream()
                .map(peer -> at(peer, admin -> admin.changeMembership(more)))
                .toList();
        run(1_000);

        cluster.crash(leader);
        node(followers.getFirst()).run(replica(followers.getFirst())::close);

        assertThat(calls).allMatch(call -> failureOf(call) instanceof ConsensusException.OutcomeUnknown);
        assertThat(failureOf(at(followers.getFirst(), ReplicaAdmin::members)))
                .isInstanceOf(ConsensusException.Halted.class);
    }

    @Test
    void aRemovedMemberChangesNothing() {
        PeerId leader = start(4);
        PeerId removed = others(leader).getFirst();
        run(500);
        simulation
                .network()
                .filter((_, to, group, _) ->
                        to.equals(removed) && group.equals(GROUP) ? Verdict.DROP : Verdict.DELIVER);
        change(leader, now -> now.without(removed));
        assertThat(cluster.status(removed).leader()).contains(leader);

        assertThat(failureOf(at(
                        removed,
                        admin ->
                                admin.transferLeadership(others(leader, removed).getFirst()))))
                .isInstanceOf(ConsensusException.NotLeader.class);
        assertThat(cluster.leader()).contains(leader);
    }

    @Test
    void aClientThatReachesOneFollowerDoesEverything() {
        PeerId leader = start(4);
        List<PeerId> followers = others(leader);
        long applied = propose(leader, "a");
        reachOnly(followers.get(0));

        assertThat(administer(admin -> admin.status(leader, SOON)).role()).isEqualTo(Role.LEADER);
        assertThat(administer(admin -> admin.details(leader, SOON)).toleratedFailures())
                .hasValue(1);
        long snapshot = administer(admin -> admin.checkpoint(followers.get(1)));
        assertThat(snapshot).isGreaterThanOrEqualTo(applied);
        assertThat(administer(admin -> admin.backup(OutputStream.nullOutputStream()))
                        .index())
                .isGreaterThanOrEqualTo(applied);
        Membership fewer = administer(Admin::members).without(followers.get(2));
        assertThat(administer(admin -> admin.changeMembership(fewer)).voters()).hasSize(3);
        administer(admin -> admin.transferLeadership(followers.get(1)));
        assertThat(cluster.leader()).contains(followers.get(1));
    }

    @Test
    void aForwardedCallNeedsTheCertificateOfAnAdministrator() {
        prepare(3, 1);
        cluster.transport((_, inner) -> new ForwardingTransport(inner) {
            @Override
            public boolean mayAdminister(PeerId peer) {
                return !peer.equals(REMOTE);
            }
        });
        PeerId leader = cluster.start().awaitLeader(SOON);
        PeerId follower = others(leader).getFirst();
        reachOnly(follower);

        assertThat(administer(Admin::members).voters()).hasSize(3);
        assertThat(failureOf(remotely(client -> client.admin().transferLeadership(follower))))
                .isInstanceOf(ConsensusException.ChangeRefused.class)
                .hasMessageContaining("administrator");
        assertThat(cluster.leader()).contains(leader);
    }
}
