// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.standbytrial;

import io.consenso.Addresses;
import io.consenso.GroupIdentity;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.raft.Raft;
import io.consenso.raft.RaftOptions;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.Protocol;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** A group with autopilots in two sites of three nodes each, and the list that each node reads. */
final class Sites {
    final Simulation simulation;
    final RandomGenerator random;
    final EngineFactory<?> engine;
    final SimulatedCluster<TagMachine> cluster;
    final List<PeerId> first;
    final List<PeerId> second;
    final SiteArchive archive;
    final boolean hasArchive;

    /** The nodes that cannot read their list. */
    final Set<PeerId> withoutList = new HashSet<>();

    /** The nodes that the operator keeps down. */
    final Set<PeerId> stopped = new HashSet<>();

    /** The nodes that any list has named as voters. */
    final Set<PeerId> everVoters = new HashSet<>();

    private final Map<String, Long> cases;
    private final Map<PeerId, Edition> lists = new HashMap<>();
    private int editions;
    private int travelling;

    private record Edition(int number, Map<PeerId, String> members) {}

    Sites(Simulation simulation, Protocol protocol, Map<String, Long> cases) {
        this.simulation = simulation;
        this.cases = cases;
        archive = new SiteArchive(simulation);
        random = simulation.random("sites");
        engine = drawEngine(protocol);
        cluster = SimulatedCluster.of(simulation, engine, 6, TagMachine::new);
        List<PeerId> low = cluster.peers().subList(0, 3);
        List<PeerId> high = cluster.peers().subList(3, 6);
        first = random.nextBoolean() ? low : high;
        second = first.equals(low) ? high : low;
        hasArchive = draws(2, "archive");
        ReplicaOptions.Builder options = ReplicaOptions.builder()
                .snapshotEvery(random.nextInt(20, 200), 1 << 20, Duration.ofHours(1))
                .trailingEntries(random.nextInt(20));
        if (draws(2, "preferred leaders")) {
            options.preferredLeaders(random.nextInt(3) == 0 ? second : first);
        }
        if (draws(2, "sleeping group")) {
            options.sleepAfter(Duration.ofSeconds(2));
        }
        cluster.autopilot(peer -> () -> read(peer), _ -> AutopilotOptions.defaults())
                .options(peer -> (hasArchive ? options.archive(archive.seenBy(cluster.node(peer))) : options).build());
        LinkOptions far = LinkOptions.reliable().withDelay(Duration.ofMillis(40), Duration.ofMillis(1));
        for (PeerId one : first) {
            for (PeerId other : second) {
                simulation.network().options(one, other, far);
                simulation.network().options(other, one, far);
            }
        }
    }

    private EngineFactory<?> drawEngine(Protocol protocol) {
        RaftOptions.Builder raft = RaftOptions.builder();
        PaxosOptions.Builder paxos = PaxosOptions.builder();
        if (draws(3, "lease reads")) {
            raft.leaseReads(0.05);
            paxos.leaseReads(0.05);
        }
        paxos.slotsMax(any(List.of(16, 1_024, 4_096)));
        return protocol == Protocol.RAFT ? Raft.engine(raft.build()) : Paxos.engine(paxos.build());
    }

    private Map<PeerId, String> read(PeerId peer) throws IOException {
        Edition list = lists.get(peer);
        if (list == null || withoutList.contains(peer)) {
            throw new IOException("the source is down");
        }
        return list.members();
    }

    /** Gives these nodes a new list. Each gets it at its own time within the delay, unless it has a later one then. */
    void want(List<PeerId> by, List<PeerId> voters, List<PeerId> standbys, int delayMillisMax) {
        Edition list = new Edition(++editions, new TreeMap<>());
        voters.forEach(peer -> list.members().put(peer, peer.value()));
        standbys.forEach(peer -> list.members().put(peer, Addresses.asStandby(peer.value())));
        everVoters.addAll(voters);
        for (PeerId peer : by) {
            Runnable arrival = () -> {
                lists.merge(peer, list, (old, next) -> old.number() > next.number() ? old : next);
                travelling--;
            };
            travelling++;
            if (delayMillisMax == 0) {
                arrival.run();
            } else {
                simulation.after(Duration.ofMillis(random.nextInt(delayMillisMax)), arrival);
            }
        }
    }

    boolean haveAllListsArrived() {
        return travelling == 0;
    }

    List<PeerId> otherThan(List<PeerId> site) {
        return site.equals(first) ? second : first;
    }

    /** Returns whether all these nodes are ready, and agree that they have these roles. */
    boolean haveRoles(List<PeerId> voters, List<PeerId> learners) {
        return Stream.concat(voters.stream(), learners.stream())
                .allMatch(peer -> settledMembers(peer)
                        .filter(members -> members.voters().equals(Set.copyOf(voters))
                                && members.learners().equals(Set.copyOf(learners)))
                        .isPresent());
    }

    /** Returns the members that a ready node knows, unless they are changing. */
    Optional<Membership> settledMembers(PeerId peer) {
        return cluster.replica(peer)
                .filter(replica -> replica.health().isReady())
                .map(replica -> replica.status().membership())
                .filter(members -> members.change().isEmpty());
    }

    Optional<GroupIdentity> history(PeerId peer) {
        return cluster.replica(peer).flatMap(Replica::identity);
    }

    /** Starts a node that is down, unless the operator has stopped it. */
    void revive(PeerId peer) {
        if (!stopped.contains(peer) && !cluster.node(peer).isUp()) {
            cluster.restart(peer);
        }
    }

    void start(List<PeerId> site) {
        site.forEach(stopped::remove);
        site.forEach(this::revive);
    }

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Returns true in one of so many calls, and then counts the case. */
    boolean draws(int oneIn, String what) {
        boolean isDrawn = random.nextInt(oneIn) == 0;
        if (isDrawn) {
            count(what);
        }
        return isDrawn;
    }

    void count(String what) {
        cases.merge(what, 1L, Long::sum);
    }

    /** Counts a step of the operator, and logs it for the search of a failure. */
    void note(String what) {
        count(what);
        LoggerFactory.getLogger(Sites.class).info("at {}: {}", Duration.ofNanos(simulation.now()), what);
    }

    String describe() {
        StringBuilder text = new StringBuilder("at " + Duration.ofNanos(simulation.now()) + ", " + cluster.describe());
        for (PeerId peer : cluster.peers()) {
            cluster.replica(peer)
                    .flatMap(Replica::advice)
                    .ifPresent(advice -> text.append("\n" + peer + ": " + advice));
        }
        return text.toString();
    }
}
