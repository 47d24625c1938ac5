// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore.fault;

import io.consenso.PeerId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A set of the nodes n1, n2 and so on. Bit 0 stands for n1. */
public record Nodes(int bits) {
    public static final Nodes NONE = new Nodes(0);

    private static final List<PeerId> PEERS =
            IntStream.rangeClosed(1, 9).mapToObj(Nodes::name).toList();

    private static PeerId name(int number) {
        return PeerId.of("n" + number);
    }

    public static Nodes of(int... numbers) {
        return new Nodes(Arrays.stream(numbers).map(number -> 1 << (number - 1)).reduce(0, (a, b) -> a | b));
    }

    public static Nodes of(PeerId peer) {
        return PEERS.contains(peer) ? new Nodes(1 << PEERS.indexOf(peer)) : NONE;
    }

    /** Returns n1 up to this number. */
    public static Nodes first(int count) {
        return new Nodes((1 << count) - 1);
    }

    /** Parses names with commas between them. */
    static Nodes parse(String names) {
        return of(Pattern.compile(",")
                .splitAsStream(names)
                .mapToInt(name -> Integer.parseInt(name.substring(1)))
                .toArray());
    }

    public static PeerId peer(int number) {
        return PEERS.get(number - 1);
    }

    public boolean contains(PeerId peer) {
        return (bits & of(peer).bits) != 0;
    }

    public boolean isEmpty() {
        return bits == 0;
    }

    public int size() {
        return Integer.bitCount(bits);
    }

    public Nodes with(Nodes other) {
        return new Nodes(bits | other.bits);
    }

    public Nodes without(Nodes other) {
        return new Nodes(bits & ~other.bits);
    }

    public List<PeerId> peers() {
        List<PeerId> peers = new ArrayList<>();
        for (int rest = bits; rest != 0; rest &= rest - 1) {
            peers.add(PEERS.get(Integer.numberOfTrailingZeros(rest)));
        }
        return peers;
    }

    /** Returns a set for each node. */
    public List<Nodes> each() {
        return peers().stream().map(Nodes::of).toList();
    }

    /** Returns all subsets, the empty one first. */
    public List<Nodes> subsets() {
        return IntStream.rangeClosed(0, bits)
                .filter(subset -> (subset & ~bits) == 0)
                .mapToObj(Nodes::new)
                .toList();
    }

    /** Returns the set in which each node is replaced by the one at its position in the list. */
    public Nodes renamed(List<Nodes> names) {
        int renamed = 0;
        for (int rest = bits; rest != 0; rest &= rest - 1) {
            renamed |= names.get(Integer.numberOfTrailingZeros(rest)).bits;
        }
        return new Nodes(renamed);
    }

    @Override
    public String toString() {
        return peers().stream().map(PeerId::value).collect(Collectors.joining(","));
    }
}
