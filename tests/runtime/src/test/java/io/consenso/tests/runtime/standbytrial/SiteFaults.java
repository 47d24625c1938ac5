// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.standbytrial;

import io.consenso.PeerId;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedNetwork;
import io.consenso.testkit.simulation.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;

/** Draws faults that overlap, and ends each after a few seconds. */
final class SiteFaults {
    /** Which disks the group can replace now. */
    enum Disks {
        NONE,
        ONE,
        ONE_OR_ANY_STANDBY
    }

    private final Sites sites;
    private final SimulatedNetwork network;
    private final List<Active> active = new ArrayList<>();
    private final List<BiPredicate<PeerId, PeerId>> cuts = new ArrayList<>();
    private boolean areSitesCut;

    private record Active(long endNanos, Runnable end) {}

    SiteFaults(Sites sites) {
        this.sites = sites;
        network = sites.simulation.network();
    }

    void inject(Disks disks, List<PeerId> standbys) {
        PeerId peer = sites.any(sites.cluster.peers());
        PeerId other = sites.any(
                sites.cluster.peers().stream().filter(any -> !any.equals(peer)).toList());
        List<PeerId> site = sites.first.contains(peer) ? sites.first : sites.second;
        switch (sites.random.nextInt(14)) {
            case 0 -> stop("crash", List.of(peer), true);
            case 1 -> stop("kill", List.of(sites.cluster.leader().orElse(peer)), false);
            case 2 -> stop("power failure of a site", site, true);
            case 3 -> cut("isolated node", (from, to) -> from.equals(peer) != to.equals(peer));
            case 4 -> cut("cut between the sites", (from, to) -> site.contains(from) != site.contains(to));
            case 5 -> cut("one-way cut", (from, to) -> site.contains(from) && to.equals(other));
            case 6 ->
                cut(
                        "cut within a site",
                        (from, to) -> site.containsAll(List.of(from, to)) && (from.equals(peer) || to.equals(peer)));
            case 7 -> degrade("lossy links", peer, link -> link.withLoss(0.3));
            case 8 ->
                degrade("slow links", peer, link -> link.withDelay(Duration.ofMillis(300), Duration.ofMillis(100)));
            case 9 -> {
                sites.withoutList.add(peer);
                until("failing list", () -> sites.withoutList.remove(peer));
            }
            case 10 -> {
                if (sites.hasArchive) {
                    sites.archive.isFailing = true;
                    until("failing archive", () -> sites.archive.isFailing = false);
                }
            }
            case 11 -> {
                network.reset(peer, other);
                sites.count("reset");
            }
            default -> loseDisk(peer, disks, standbys.contains(peer));
        }
    }

    private void loseDisk(PeerId peer, Disks disks, boolean isStandby) {
        boolean isWhole = sites.cluster.peers().stream()
                .allMatch(any -> sites.settledMembers(any)
                        .filter(members -> members.voters().size() >= 3
                                && members.members().size() == 6)
                        .isPresent());
        if ((disks != Disks.NONE && isWhole) || (disks == Disks.ONE_OR_ANY_STANDBY && isStandby)) {
            sites.cluster.loseDisk(peer);
            sites.note(isStandby ? "lost disk of a stand-by" : "lost disk of a voter");
        }
    }

    private void stop(String what, List<PeerId> peers, boolean losesPower) {
        peers.stream().map(sites.cluster::node).forEach(losesPower ? SimulatedNode::crash : SimulatedNode::kill);
        until(what, () -> peers.forEach(sites::revive));
    }

    private void degrade(String what, PeerId from, UnaryOperator<LinkOptions> change) {
        List<PeerId> others =
                sites.cluster.peers().stream().filter(to -> !to.equals(from)).toList();
        others.forEach(to -> network.fault(from, to, change));
        until(what, () -> others.forEach(to -> network.fault(from, to, null)));
    }

    private void cut(String what, BiPredicate<PeerId, PeerId> links) {
        cuts.add(links);
        applyCuts();
        until(what, () -> {
            cuts.remove(links);
            applyCuts();
        });
    }

    /** Cuts or restores the link between the sites, until the next call. */
    void cutSites(boolean isCut) {
        areSitesCut = isCut;
        applyCuts();
    }

    private void applyCuts() {
        for (PeerId from : sites.cluster.peers()) {
            for (PeerId to : sites.cluster.peers()) {
                boolean isCut = (areSitesCut && sites.first.contains(from) != sites.first.contains(to))
                        || cuts.stream().anyMatch(links -> links.test(from, to));
                if (from.equals(to) || isCut == network.isCut(from, to)) {
                    continue;
                }
                if (isCut) {
                    network.cutOneWay(from, to);
                } else {
                    network.healOneWay(from, to);
                }
            }
        }
    }

    private void until(String what, Runnable end) {
        sites.note(what);
        active.add(new Active(sites.simulation.now() + sites.random.nextLong(100, 6_000) * 1_000_000, end));
    }

    /** Ends the faults that last until this time at most. */
    void endUntil(long nanos) {
        List<Active> due =
                active.stream().filter(fault -> fault.endNanos() <= nanos).toList();
        active.removeAll(due);
        due.forEach(fault -> fault.end().run());
    }
}
