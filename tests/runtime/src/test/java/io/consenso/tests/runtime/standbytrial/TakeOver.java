// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.standbytrial;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.GroupIdentity;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.Backup;
import io.consenso.runtime.Node;
import io.consenso.runtime.StoredGroup;
import io.consenso.runtime.SurvivingReplica;
import io.consenso.spi.Storage;
import io.consenso.testkit.simulation.SimulatedNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Does in the surviving site what {@code consenso take-over} does, with the choice of its {@code RecoveryPlan}. */
final class TakeOver {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Comparator<SurvivingReplica.Report> RECENCY =
            Comparator.<SurvivingReplica.Report>comparingLong(
                            copy -> copy.last().epoch())
                    .thenComparingLong(copy -> copy.last().index() - copy.missing())
                    .thenComparing(TakeOver::isMember)
                    .thenComparing(SurvivingReplica.Report::self);

    private final Sites sites;
    private final List<PeerId> site;
    private final Map<PeerId, String> applied = new HashMap<>();

    private interface Command<T> {
        T run(SurvivingReplica replica) throws IOException;
    }

    private interface Tool<T> {
        Optional<T> run(SimulatedNode node) throws IOException;
    }

    /** What the new history begins with, and the last entry that it shares with the former one for certain. */
    record Inheritance(String tags, long certainIndex) {}

    TakeOver(Sites sites, List<PeerId> site) {
        this.sites = sites;
        this.site = site;
    }

    /**
     * Stops the site, and leaves it stopped. Returns what the chosen copy had. Returns empty and changes nothing
     * if the site has a majority, or no usable copy.
     */
    Optional<Inheritance> run() {
        site.forEach(this::stop);
        List<SurvivingReplica.Report> copies = site.stream()
                .flatMap(peer -> offline(peer, SurvivingReplica::check).stream())
                .toList();
        Optional<SurvivingReplica.Report> newest = copies.stream()
                .filter(copy -> copies.stream().allMatch(other -> covers(copy, other)))
                .max(RECENCY);
        if (newest.isPresent() && hasMajority(newest.get().members(), copies)) {
            sites.note("survivors with a majority");
            return Optional.empty();
        } else if (newest.filter(TakeOver::isMember).isEmpty()) {
            sites.note("no usable copy");
            return Optional.empty();
        }
        PeerId chosen = newest.orElseThrow().self();
        assertThat(offline(chosen, replica -> replica.takeOver("alice"))).isPresent();
        site.stream()
                .filter(peer -> !peer.equals(chosen))
                .forEach(peer -> sites.cluster.node(peer).disk().wipe());
        return Optional.of(new Inheritance(
                applied.getOrDefault(chosen, ""), newest.orElseThrow().committedIndex()));
    }

    /** Does what {@code consenso restore --take-over} does, on empty disks. Leaves the site stopped. */
    Inheritance restore(GroupIdentity history) {
        site.forEach(this::stop);
        site.forEach(peer -> sites.cluster.node(peer).disk().wipe());
        PeerId chosen = sites.any(site);
        String group = sites.cluster.name();
        long index = withStopped(chosen, node -> {
                    Storage storage = node.storage();
                    long restored = Backup.restoreArchive(
                                    sites.archive.direct(), "latest", history.toString(), storage, group, chosen)
                            .index();
                    Backup.declareTakeOver(storage, group);
                    return Optional.of(restored);
                })
                .orElseThrow();
        return new Inheritance("", index);
    }

    private void stop(PeerId peer) {
        sites.stopped.add(peer);
        if (sites.cluster.replica(peer).isPresent()) {
            applied.put(peer, Clients.stateOf(sites, peer));
            sites.cluster.await(
                    sites.cluster.call(peer, replica -> {
                        replica.close();
                        return CompletableFuture.completedFuture(true);
                    }),
                    LIMIT);
        }
        sites.cluster.node(peer).kill();
    }

    private static boolean isMember(SurvivingReplica.Report copy) {
        return copy.refusal().isEmpty();
    }

    private static boolean covers(SurvivingReplica.Report copy, SurvivingReplica.Report other) {
        return (copy.missing() == 0 ? copy.last().index() : copy.committedIndex()) >= other.committedIndex();
    }

    private static boolean hasMajority(Membership members, List<SurvivingReplica.Report> copies) {
        List<PeerId> usable = copies.stream()
                .filter(TakeOver::isMember)
                .map(SurvivingReplica.Report::self)
                .toList();
        return Stream.concat(
                        Stream.of(members.voters()),
                        members.change().filter(Membership.Change::isDecided).map(Membership.Change::voters).stream())
                .allMatch(voters -> 2 * voters.stream().filter(usable::contains).count() > voters.size());
    }

    /** Runs a command on the data of a stopped node. Returns empty if the node has never been a member. */
    private <T> Optional<T> offline(PeerId peer, Command<T> command) {
        return withStopped(peer, node -> open(node, command));
    }

    private <T> Optional<T> withStopped(PeerId peer, Tool<T> tool) {
        SimulatedNode node = sites.cluster.node(peer);
        node.program(_ -> {});
        node.restart();
        Optional<T> result = sites.cluster.await(
                node.call(() -> {
                    try {
                        return CompletableFuture.completedFuture(tool.run(node));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }),
                LIMIT);
        node.kill();
        sites.cluster.programReplica(peer);
        return result;
    }

    private <T> Optional<T> open(SimulatedNode node, Command<T> command) throws IOException {
        Storage storage = node.storage();
        try (Node opened = Node.start(node.transport(), _ -> storage, node.host())) {
            StoredGroup stored = new StoredGroup(storage, sites.cluster.name());
            return Optional.of(command.run(stored.survivorWithoutAsking(opened, sites.engine)));
        } catch (IllegalStateException e) {
            assertThat(e).hasMessageContaining("has never been a member");
            return Optional.empty();
        }
    }
}
