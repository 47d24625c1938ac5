// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Standing;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.autopilot.WantedMembers;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The common part of the tests of the autopilot. Numbers name the nodes: 1 is n1. */
abstract class PilotedTest extends ReplicaTest {
    static final Duration LONG = Duration.ofMinutes(1);

    /** A node without a list cannot read its source. */
    final Map<PeerId, Set<PeerId>> lists = new HashMap<>();

    /** Each set of voters that any replica has seen, in order. */
    final List<Set<PeerId>> voterSets = new ArrayList<>();

    AutopilotOptions pilotOptions = AutopilotOptions.defaults();

    /** Prepares the nodes, which all want these members. Only those that {@link #boot} names run. */
    void piloted(int nodes, long seed, int... wanted) {
        prepare(nodes, seed);
        usePilots();
        want(wanted);
        cluster.nodes().forEach(node -> node.kill());
    }

    void usePilots() {
        cluster.autopilot(this::source, _ -> pilotOptions);
        voterSets.clear();
        long[] seen = {-1};
        simulation.afterEachEvent(() -> cluster.leader().ifPresent(leader -> {
            Membership members = cluster.status(leader).membership();
            if (members.index() > seen[0]
                    && !voterSets
                            .subList(Math.max(0, voterSets.size() - 1), voterSets.size())
                            .contains(members.voters())) {
                voterSets.add(members.voters());
            }
            seen[0] = Math.max(seen[0], members.index());
        }));
    }

    WantedMembers source(PeerId peer) {
        return () -> {
            if (!lists.containsKey(peer)) {
                throw new IOException("the source is down");
            }
            return lists.get(peer).stream().collect(Collectors.toMap(Function.identity(), PeerId::value));
        };
    }

    /** Starts a group of the wanted nodes, with one command. */
    void formed(int nodes, int... wanted) {
        piloted(nodes, 1, wanted);
        boot(wanted);
        awaitVoters(wanted);
        propose(leader(), "first");
    }

    static PeerId n(int number) {
        return PeerId.of("n" + number);
    }

    static Set<PeerId> ids(int... numbers) {
        return Arrays.stream(numbers).mapToObj(PilotedTest::n).collect(Collectors.toCollection(TreeSet::new));
    }

    void want(int... numbers) {
        cluster.peers().forEach(peer -> lists.put(peer, ids(numbers)));
    }

    void boot(int... numbers) {
        ids(numbers).forEach(cluster::restart);
        run(1);
    }

    void wipe(int... numbers) {
        ids(numbers).forEach(cluster::loseDisk);
        run(1);
    }

    PeerId leader() {
        runUntil(() -> cluster.leader().isPresent());
        return cluster.leader().orElseThrow();
    }

    Standing.Phase phase(int number) {
        return replica(n(number)).standing().phase();
    }

    String advice(int number) {
        return replica(n(number)).advice().orElse("");
    }

    /** Waits until these are the voters, all are ready, and no autopilot has anything to do. */
    void awaitVoters(int... numbers) {
        Set<PeerId> voters = ids(numbers);
        boolean isDone = simulation.runUntil(
                () -> voters.stream()
                        .allMatch(peer -> cluster.replica(peer)
                                .filter(replica -> replica.health().isReady()
                                        && replica.advice().isEmpty())
                                .map(replica -> replica.status().membership())
                                .filter(members -> members.members().keySet().equals(voters)
                                        && members.voters().equals(voters))
                                .isPresent()),
                LONG);
        assertThat(isDone).as(() -> cluster.describe() + advices()).isTrue();
        assertThat(cluster.halted()).isEmpty();
    }

    private String advices() {
        return cluster.peers().stream()
                .flatMap(peer -> cluster.replica(peer).stream().map(replica -> "\n" + peer + ": " + replica.advice()))
                .collect(Collectors.joining());
    }

    /** Checks that the members stay the same for a long time. */
    void assertUnchanged(PeerId observer) {
        Membership before = cluster.status(observer).membership();
        simulation.run(LONG);
        assertThat(cluster.status(observer).membership()).isEqualTo(before);
    }
}
