// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.partitions;

import io.consenso.PeerId;
import io.consenso.autopilot.WantedMembers;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The wanted members, and the list that the source of each node returns. */
final class Lists {
    private final Shape shape;
    private final RandomGenerator random;
    private final Map<PeerId, Set<PeerId>> read = new TreeMap<>();
    private final Set<PeerId> failing = new TreeSet<>();
    private final Map<PeerId, Set<PeerId>> returned = new TreeMap<>();
    private Set<PeerId> newest;

    /** A source gets the newest list in one of this many intervals. */
    private int lag = 1;

    Lists(Shape shape, RandomGenerator random) {
        this.shape = shape;
        this.random = random;
        newest = Stream.generate(this::any).filter(shape::fits).findFirst().orElseThrow();
        agree();
    }

    private Set<PeerId> any() {
        Set<PeerId> drawn = new TreeSet<>();
        shape.nodes().stream().filter(_ -> random.nextInt(3) > 0).forEachOrdered(drawn::add);
        return drawn;
    }

    /** Draws any list, or the newest one with one node more or less. Few are too small. */
    Optional<Set<PeerId>> draw() {
        Set<PeerId> next = new TreeSet<>(newest);
        PeerId changed = Shape.oneOf(random, shape.nodes());
        if (!next.remove(changed)) {
            next.add(changed);
        }
        return Optional.of(random.nextBoolean() ? next : any())
                .filter(list -> !list.isEmpty() && !list.equals(newest))
                .filter(list -> shape.fits(list) || random.nextInt(20) == 0);
    }

    Set<PeerId> newest() {
        return newest;
    }

    void want(Set<PeerId> next) {
        newest = next;
        lag = Shape.oneOf(random, List.of(1, 1, 3, 10));
    }

    /** Returns the lists that a node may still follow. */
    Stream<Set<PeerId>> inEffect() {
        return Stream.concat(Stream.of(newest), read.values().stream());
    }

    /** Returns the list that the node has last got from its source. */
    Set<PeerId> lastReadBy(PeerId node) {
        return returned.getOrDefault(node, newest);
    }

    boolean isWantedBySource(PeerId node) {
        return failing.contains(node) || read.getOrDefault(node, newest).contains(node);
    }

    WantedMembers source(PeerId node) {
        return () -> {
            if (failing.contains(node)) {
                throw new IOException("the source fails (injected by the trial)");
            }
            returned.put(node, read.getOrDefault(node, newest));
            return SimulatedPartitions.addresses(read.getOrDefault(node, newest));
        };
    }

    /** Lets an interval pass. */
    void step(boolean mayFail) {
        failing.removeIf(_ -> random.nextInt(10) == 0);
        if (mayFail && random.nextInt(200) == 0) {
            failing.add(Shape.oneOf(random, shape.nodes()));
        }
        read.replaceAll((_, list) -> random.nextInt(lag) == 0 ? newest : list);
    }

    void agree() {
        failing.clear();
        shape.nodes().forEach(node -> read.put(node, newest));
    }
}
