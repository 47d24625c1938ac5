// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.standbytrial;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.GroupIdentity;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.Standing;
import io.consenso.runtime.ReplicaListener;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.Protocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** One run: under faults, an operator moves a group between two sites, and lets one site take over from the other. */
final class StandbyTrial {
    private static final String ENDED = "a take-over has ended the history";
    private static final int SETTLE_MILLIS = 90_000;

    /** The stated 10 s, and the time for the answer and for an election. */
    private static final int STOP_MILLIS = 13_000;

    private final Sites sites;
    private final SimulatedCluster<TagMachine> cluster;
    private final SiteFaults faults;
    private final Clients clients;
    private final List<String> mistakes = new ArrayList<>();
    private final Subscriber subscriber;

    /** The nodes that were not part of a take-over, until the operator empties them. */
    private final Set<PeerId> former = new HashSet<>();

    /** The former members that know of the take-over. */
    private final Set<PeerId> informed = new TreeSet<>();

    /** The site that the operator wants to vote. */
    private List<PeerId> live;

    /** How many ended histories the present one records in the archive, and how many the archive must have. */
    private int recordedEnds;

    private int endsInArchive;

    private StandbyTrial(Sites sites) {
        this.sites = sites;
        cluster = sites.cluster;
        faults = new SiteFaults(sites);
        clients = new Clients(sites, mistakes);
        subscriber = new Subscriber(sites, mistakes);
        clients.requireSilenceOf(informed::contains);
        live = sites.first;
        cluster.listener(Observer::new);
    }

    /** Runs a seed, and adds how often each fault and case has occurred. Throws {@link AssertionError} if it fails. */
    static void run(Protocol protocol, long seed, Map<String, Long> cases) {
        try (var simulation = new Simulation(seed)) {
            var sites = new Sites(simulation, protocol, cases);
            try {
                new StandbyTrial(sites).run();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(
                        protocol + " with -Dconsenso.seed=" + seed + ": " + e.getMessage() + "\n" + sites.describe(),
                        e);
            }
        }
    }

    private void run() {
        sites.want(cluster.peers(), live, standbys(), 2_000);
        cluster.start();
        settle(standbys());
        suffer(10_000, SiteFaults.Disks.ONE_OR_ANY_STANDBY);
        for (int episode = 0; episode < 2; episode++) {
            switch (sites.random.nextInt(6)) {
                case 0 -> move("planned move", 15_000);
                case 1 -> {
                    move("planned move", 7_000);
                    move("reversed move", 8_000);
                }
                case 2 -> {
                    List<PeerId> lost = sites.random.nextInt(4) == 0 ? standbys() : live;
                    move("move that loses a site", 7_000);
                    lose(lost);
                }
                case 3 -> loseUnusually();
                default -> lose(live);
            }
            settle(standbys());
            suffer(3_000, SiteFaults.Disks.ONE_OR_ANY_STANDBY);
        }
        if (!live.equals(sites.first)) {
            move("move back", 5_000);
        }
        settle(standbys());
        checkAgreement();
    }

    private List<PeerId> standbys() {
        return sites.otherThan(live);
    }

    private void move(String what, int millisMax) {
        sites.note(what);
        live = standbys();
        sites.want(cluster.peers(), live, standbys(), sites.any(List.of(0, 1_000, 4_000)));
        suffer(millisMax, SiteFaults.Disks.ONE);
    }

    private void lose(List<PeerId> lost) {
        boolean hasCrashed = sites.random.nextBoolean();
        sites.note(hasCrashed ? "crashed site" : "cut-off site");
        if (hasCrashed) {
            sites.stopped.addAll(lost);
            lost.forEach(cluster::crash);
        }
        faults.cutSites(true);
        if (sites.random.nextBoolean()) {
            sites.archive.cutOff.addAll(lost);
        }
        suffer(4_000, SiteFaults.Disks.NONE);
        // A real transport closes such connections after its idle timeout.
        sites.first.forEach(
                one -> sites.second.forEach(other -> sites.simulation.network().reset(one, other)));
        live = sites.otherThan(lost);
        Optional<TakeOver.Inheritance> inherited = new TakeOver(sites, live).run();
        if (inherited.isEmpty()) {
            sites.want(cluster.peers(), live, lost, 0);
            sites.start(live);
            suffer(5_000, SiteFaults.Disks.NONE);
            sites.archive.cutOff.clear();
            faults.cutSites(false);
            sites.start(lost);
            return;
        }
        beginHistory("take-over", inherited.get(), lost);
        letReturn(lost, hasCrashed);
        requireRefusalToStart(lost);
        goBack(lost);
    }

    /** The old site has no learners that it could ask, so it may serve for a moment when it returns. */
    private void loseUnusually() {
        List<PeerId> lost = live;
        List<PeerId> standbys = standbys();
        faults.cutSites(true);
        sites.want(lost, lost, List.of(), 0);
        settle(List.of());
        sites.note("stand-bys dropped from the list");
        GroupIdentity history = sites.history(lost.getFirst()).orElseThrow();
        boolean restores = sites.hasArchive && sites.random.nextBoolean();
        if (restores) {
            long index = cluster.status(lost.getFirst()).appliedIndex();
            await("the archive", SETTLE_MILLIS, () -> sites.archive.lastIndex(cluster.name(), history) >= index);
        }
        sites.stopped.addAll(lost);
        lost.forEach(cluster::crash);
        sites.archive.cutOff.addAll(lost);
        sites.first.forEach(
                one -> sites.second.forEach(other -> sites.simulation.network().reset(one, other)));
        live = standbys;
        var operator = new TakeOver(sites, live);
        if (restores) {
            beginHistory("restore", operator.restore(history), lost);
            sites.archive.cutOff.clear();
        } else {
            beginHistory("take-over", operator.run().orElseThrow(), lost);
        }
        sites.start(lost);
        faults.cutSites(false);
        await("the stop of the former members", STOP_MILLIS, () -> lost.stream().noneMatch(this::isUninformedMember));
        requireRefusalToStart(lost);
        goBack(lost);
    }

    private void beginHistory(String how, TakeOver.Inheritance inherited, List<PeerId> lost) {
        sites.note(how);
        // A restored group does not know of earlier take-overs.
        recordedEnds = how.equals("restore") ? 1 : recordedEnds + 1;
        endsInArchive++;
        former.addAll(lost);
        clients.nextHistoryInherits(inherited.tags());
        subscriber.nextHistoryShares(inherited.certainIndex());
        sites.want(live, live, List.of(), 0);
        sites.start(live);
        suffer(8_000, SiteFaults.Disks.NONE);
        settle(List.of());
        if (sites.hasArchive && sites.draws(3, "earlier history removed from the archive")) {
            sites.archive.forgetEnds();
            endsInArchive = recordedEnds;
        }
        if (sites.hasArchive) {
            await("the record in the archive", STOP_MILLIS, () -> sites.archive.endedHistories() == endsInArchive);
        }
        subscriber.moveTo(sites.any(live));
        work(500);
    }

    private void letReturn(List<PeerId> lost, boolean hasCrashed) {
        boolean hasOnlyArchive = sites.hasArchive && sites.draws(2, "return with only the archive");
        if (hasOnlyArchive) {
            sites.archive.cutOff.clear();
        }
        if (hasCrashed && sites.draws(2, "start that can ask")) {
            faults.cutSites(hasOnlyArchive);
            delayAnswersTo(lost);
            clients.requireSilenceOf(former::contains);
        }
        sites.start(lost);
        if (hasOnlyArchive) {
            // Members without a leader commit nothing, so they ask the archive only once a minute.
            work(STOP_MILLIS);
            assertThat(lost).as("the former site, which reaches the archive").noneMatch(this::leads);
        } else if (sites.draws(2, "return under faults")) {
            clients.requireSilenceOf(informed::contains);
            faults.cutSites(false);
            suffer(8_000, SiteFaults.Disks.NONE);
            faults.endUntil(Long.MAX_VALUE);
        }
        faults.cutSites(false);
        await("the stop of the former members", STOP_MILLIS, () -> lost.stream().noneMatch(this::isUninformedMember));
        clients.requireSilenceOf(informed::contains);
    }

    /** The answers come within the 3 s for which a start waits, but often after the site has elected a leader. */
    private void delayAnswersTo(List<PeerId> lost) {
        Duration delay = Duration.ofMillis(2_500);
        live.forEach(from -> lost.forEach(to -> sites.simulation.network().clog(from, to, delay)));
        sites.archive.stall(delay);
    }

    private boolean leads(PeerId peer) {
        return !cluster.isHalted(peer) && cluster.status(peer).role() == Role.LEADER;
    }

    private boolean isUninformedMember(PeerId peer) {
        return !informed.contains(peer)
                && cluster.replica(peer)
                        .map(replica -> replica.standing().phase() == Standing.Phase.MEMBER)
                        .orElse(true);
    }

    private void requireRefusalToStart(List<PeerId> lost) {
        faults.cutSites(true);
        sites.archive.cutOff.addAll(lost);
        // A member halts at once, and its write follows. After a crash in between, it can only ask again.
        work(100);
        for (PeerId peer : List.copyOf(informed)) {
            cluster.crash(peer);
            long lastIndex = cluster.node(peer).disk().lastIndex();
            cluster.restart(peer);
            work(200);
            assertThat(cluster.isHalted(peer)).as("%s refuses to start", peer).isTrue();
            assertThat(cluster.node(peer).disk().lastIndex())
                    .as("the log of %s", peer)
                    .isEqualTo(lastIndex);
            sites.count("refused start");
        }
        sites.archive.cutOff.clear();
        faults.cutSites(false);
    }

    private void goBack(List<PeerId> lost) {
        lost.forEach(cluster::crash);
        former.clear();
        informed.clear();
        sites.want(lost, live, lost, 0);
        sites.want(live, live, lost, 3_000);
        lost.forEach(cluster::loseDisk);
        suffer(5_000, SiteFaults.Disks.NONE);
    }

    private void checkAgreement() {
        await("a leader", SETTLE_MILLIS, () -> cluster.leader().isPresent());
        // Requests that were forwarded may still be on their way.
        sites.simulation.run(Duration.ofSeconds(1));
        cluster.awaitConverged(Duration.ofMillis(SETTLE_MILLIS));
        String state = Clients.stateOf(sites, live.getFirst());
        assertThat(cluster.peers())
                .allMatch(peer -> Clients.stateOf(sites, peer).equals(state), "has " + state);
        clients.checkFinal(sites.history(live.getFirst()).orElseThrow(), state);
        checkSubscriber(live.getFirst());
        assertThat(mistakes).isEmpty();
    }

    private void checkSubscriber(PeerId peer) {
        // The first subscription may end because it is ahead of a new history.
        subscriber.moveTo(peer);
        sites.simulation.run(Duration.ofSeconds(1));
        subscriber.moveTo(peer);
        sites.simulation.runUntil(() -> subscriber.tags().equals(Clients.stateOf(sites, peer)), Duration.ofSeconds(5));
        assertThat(subscriber.tags()).as("the tags of the subscriber").isEqualTo(Clients.stateOf(sites, peer));
    }

    /** Ends the faults, and waits until all lists have arrived and the roles are as wanted. */
    private void settle(List<PeerId> learners) {
        faults.endUntil(Long.MAX_VALUE);
        await("the wanted roles", SETTLE_MILLIS, () -> sites.haveAllListsArrived() && sites.haveRoles(live, learners));
    }

    /** Works under faults for a random time. The clients pause at times, so that the group can sleep. */
    private void suffer(int millisMax, SiteFaults.Disks disks) {
        for (long end = after(sites.random.nextInt(millisMax)); sites.simulation.now() < end; ) {
            if (sites.draws(150, "idle clients")) {
                sites.simulation.run(Duration.ofSeconds(4));
            }
            if (sites.random.nextInt(12) == 0) {
                faults.inject(disks, standbys());
            }
            step();
        }
    }

    private void work(int millis) {
        for (long end = after(millis); sites.simulation.now() < end; ) {
            step();
        }
    }

    private void await(String what, int millis, BooleanSupplier condition) {
        for (long end = after(millis); !condition.getAsBoolean(); step()) {
            if (sites.simulation.now() > end) {
                throw new AssertionError("waited " + millis + " ms for " + what);
            }
        }
    }

    private long after(int millis) {
        return sites.simulation.now() + millis * 1_000_000L;
    }

    private void step() {
        clients.send(sites.any(cluster.peers()));
        if (sites.random.nextInt(30) == 0) {
            subscriber.moveTo(sites.any(live));
        }
        sites.simulation.run(Duration.ofMillis(sites.random.nextInt(1, 250)));
        for (PeerId peer : cluster.peers()) {
            if (cluster.replica(peer).isEmpty() && cluster.isHalted(peer)) {
                onHalt(peer, cluster.halted().get(peer));
            }
        }
        faults.endUntil(sites.simulation.now());
        if (!mistakes.isEmpty()) {
            throw new AssertionError(mistakes.getFirst());
        }
    }

    private void onHalt(PeerId peer, Throwable cause) {
        if (former.contains(peer)
                && Stream.iterate(cause, any -> any != null, Throwable::getCause)
                        .anyMatch(any -> String.valueOf(any.getMessage()).contains(ENDED))) {
            informed.add(peer);
        } else {
            mistakes.add(peer + " has halted: " + cause + ", " + cause.getCause());
        }
    }

    private final class Observer implements ReplicaListener {
        private final PeerId peer;

        Observer(PeerId peer) {
            this.peer = peer;
        }

        @Override
        public void onRole(Role role, long epoch) {
            if (role != Role.LEARNER && !sites.everVoters.contains(peer)) {
                mistakes.add("the stand-by " + peer + " has become a " + role);
            }
        }

        @Override
        public void onMembership(Membership members) {
            if (!sites.everVoters.containsAll(members.voters())) {
                mistakes.add("a stand-by is among the voters " + members.voters());
            }
        }

        @Override
        public void onHalted(Throwable cause) {
            onHalt(peer, cause);
        }
    }
}
