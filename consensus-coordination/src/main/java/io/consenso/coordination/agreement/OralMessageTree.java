// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.agreement;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.coordination.Send;
import io.consenso.coordination.agreement.AgreementMessage.OralOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The messages of OM(m) for one commander, as one process received them ("exponential information gathering tree").
 *
 * <p>A node of the tree is a path: the commander, then each process that passed the order on. The value of the node is
 * what this process received from the last process of the path. Round r fills the paths of length r. In OM(m), a
 * lieutenant acts as the commander of OM(m-1) for the order that it received, so it passes each path on to all
 * processes that are not on it. An empty value means that no message arrived, or that the votes were tied. It becomes
 * the default order only at the end.
 */
final class OralMessageTree {
    private final PeerId self;
    private final List<PeerId> peers;
    private final PeerId commander;
    private final int traitorsMax;
    private final Map<List<PeerId>, Optional<Bytes>> received = new HashMap<>();
    private Optional<Bytes> own = Optional.empty();

    OralMessageTree(PeerId self, List<PeerId> peers, PeerId commander, int traitorsMax) {
        this.self = self;
        this.peers = peers;
        this.commander = commander;
        this.traitorsMax = traitorsMax;
    }

    /** Sets the order of this process. Throws {@link AgreementException} unless it is the commander. */
    void order(Bytes order) {
        if (!self.equals(commander)) {
            throw new AgreementException("only the commander " + commander + " gives an order, and this is " + self);
        }
        own = Optional.of(order);
    }

    List<Send<AgreementMessage>> begin(int round) {
        if (self.equals(commander)) {
            return round == 1 ? relay(List.of(commander), own) : List.of();
        }
        List<Send<AgreementMessage>> sends = new ArrayList<>();
        for (List<PeerId> path : round == 1 ? List.<List<PeerId>>of() : pathsTo(self, round - 1)) {
            sends.addAll(relay(then(path, self), received(path)));
        }
        return sends;
    }

    /**
     * Adds a message of the current round. Ignores messages that no correct process would send, including a second
     * message for the same path.
     */
    void receive(PeerId from, OralOrder message) {
        List<PeerId> path = message.path();
        if (isPossible(path) && path.getLast().equals(from)) {
            received.putIfAbsent(path, message.order());
        }
    }

    /**
     * Returns how many messages a lieutenant sends to another one in a round: the number of paths from the commander to
     * it.
     */
    static int relaysMax(int processes, int round) {
        int paths = 1;
        for (int i = 0; i < round - 2; i++) {
            paths *= processes - 3 - i;
        }
        return paths;
    }

    /** Returns the order on which all correct processes agree, or empty for the default order. */
    Optional<Bytes> decision() {
        return self.equals(commander) ? own : value(List.of(commander));
    }

    /**
     * Returns a report if the commander is proven faulty.
     *
     * <p>A loyal commander sends the same order to all loyal lieutenants, which are at least N-1-m. OM(m-1) shows this
     * to each of them. So if no order has N-1-m votes, the commander is faulty. As OM(m-1) gives the same votes to all,
     * all of them know. If an order has enough votes, but this process received another one, then only this process
     * knows, because the others cannot exclude that this process lies.
     */
    Optional<FaultyCommander> faulty() {
        if (self.equals(commander)) {
            return Optional.empty();
        }
        Optional<Bytes> heard = received(List.of(commander));
        if (traitorsMax == 0) {
            // With m = 0 the lieutenants do not compare what they received, so this process can only notice a missing
            // order.
            return heard.isPresent() ? Optional.empty() : Optional.of(report(FaultyCommander.Reach.THIS_PROCESS));
        }
        List<Optional<Bytes>> votes = votes(List.of(commander));
        int needed = peers.size() - 1 - traitorsMax;
        if (votes.stream()
                .filter(Optional::isPresent)
                .noneMatch(order -> Collections.frequency(votes, order) >= needed)) {
            return Optional.of(report(FaultyCommander.Reach.EVERYONE));
        }
        boolean isBelievable = heard.isPresent() && Collections.frequency(votes, heard) >= needed;
        return isBelievable ? Optional.empty() : Optional.of(report(FaultyCommander.Reach.THIS_PROCESS));
    }

    private FaultyCommander report(FaultyCommander.Reach reach) {
        String reason = reach == FaultyCommander.Reach.EVERYONE
                ? "more lieutenants received another order, or none, than there can be traitors"
                : "sent this process "
                        + received(List.of(commander))
                                .map(AgreementMessage::text)
                                .orElse("nothing")
                        + ", unlike the others";
        return new FaultyCommander(commander, reach, reason, List.of());
    }

    private Optional<Bytes> value(List<PeerId> path) {
        return path.size() > traitorsMax ? received(path) : majority(votes(path));
    }

    /**
     * Returns what this process and each of the others received on this path. OM(m-1) determines this for the others.
     */
    private List<Optional<Bytes>> votes(List<PeerId> path) {
        return Stream.concat(
                        Stream.of(received(path)),
                        peers.stream()
                                .filter(peer -> !peer.equals(self) && !path.contains(peer))
                                .map(peer -> value(then(path, peer))))
                .toList();
    }

    private static Optional<Bytes> majority(List<Optional<Bytes>> votes) {
        return votes.stream()
                .filter(vote -> 2 * Collections.frequency(votes, vote) > votes.size())
                .findFirst()
                .orElse(Optional.empty());
    }

    private Optional<Bytes> received(List<PeerId> path) {
        return received.getOrDefault(path, Optional.empty());
    }

    private List<Send<AgreementMessage>> relay(List<PeerId> path, Optional<Bytes> order) {
        return Send.toEach(
                peers.stream()
                        .filter(peer -> !peer.equals(self) && !path.contains(peer))
                        .toList(),
                new OralOrder(path, order));
    }

    /** Returns all paths of this length that start at the commander and do not contain the process. */
    private List<List<PeerId>> pathsTo(PeerId process, int length) {
        List<List<PeerId>> paths = List.of(List.of(commander));
        for (int i = 1; i < length; i++) {
            paths = paths.stream()
                    .flatMap(path -> peers.stream()
                            .filter(peer -> !peer.equals(process) && !path.contains(peer))
                            .map(peer -> then(path, peer)))
                    .toList();
        }
        return paths;
    }

    private boolean isPossible(List<PeerId> path) {
        return !path.isEmpty()
                && path.getFirst().equals(commander)
                && !path.contains(self)
                && peers.containsAll(path)
                && path.stream().distinct().count() == path.size();
    }

    private static List<PeerId> then(List<PeerId> path, PeerId next) {
        List<PeerId> longer = new ArrayList<>(path);
        longer.add(next);
        return List.copyOf(longer);
    }
}
