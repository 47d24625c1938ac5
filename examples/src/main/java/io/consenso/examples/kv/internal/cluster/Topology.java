// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.cluster;

import io.consenso.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * The master of each partition, as one node sees it. It is only a hint for clients, because each node can run each command.
 * Immutable.
 *
 * <p>The master is the last known leader, or this node if that one is gone. A lower epoch does not replace a higher one, so
 * each redirection leads to a higher epoch, and clients do not go in circles.
 */
public final class Topology {
    /** After this time without a confirmation, any epoch counts. A restored partition can have a lower one. */
    static final long LEAD_NANOS = Duration.ofSeconds(3).toNanos();

    private final Slots slots;
    private final ClusterNode self;
    private final SortedMap<PeerId, ClusterNode> nodes = new TreeMap<>();
    private final Map<Integer, Lead> leads;
    private final Fullness[] fullness;
    private final long atNanos;

    private record Lead(PeerId node, long epoch, long confirmedNanos) {}

    /** Slots with the same master; both ends are included. */
    public record Range(int first, int last, ClusterNode master) {}

    /** Creates the topology of a node that has heard nothing. */
    Topology(Slots slots, ClusterNode self) {
        this(slots, self, Map.of(), List.of(), 0);
    }

    private Topology(
            Slots slots, ClusterNode self, Map<Integer, Lead> before, Collection<Announcement> heard, long nowNanos) {
        this.slots = slots;
        this.self = self;
        atNanos = nowNanos;
        leads = new HashMap<>(before);
        fullness = new Fullness[slots.partitions()];
        Arrays.fill(fullness, Fullness.ROOM);
        nodes.put(self.id(), self);
        for (Announcement each : heard) {
            PeerId id = each.node().id();
            nodes.put(id, each.node());
            each.led()
                    .forEach((partition, epoch) ->
                            leads.merge(partition, new Lead(id, epoch, nowNanos), Topology::later));
            if (!id.equals(self.id())) {
                for (int partition : each.held()) {
                    fullness[partition] = fullness[partition].max(each.fullness());
                }
            }
        }
    }

    private static Lead later(Lead known, Lead claim) {
        return claim.epoch() >= known.epoch() || claim.confirmedNanos() - known.confirmedNanos() > LEAD_NANOS
                ? claim
                : known;
    }

    /** Returns the next topology, given the last announcement of each node that runs. */
    Topology after(Collection<Announcement> heard, long nowNanos) {
        return new Topology(slots, self, leads, heard, nowNanos);
    }

    public Slots slots() {
        return slots;
    }

    public ClusterNode self() {
        return self;
    }

    /** Returns the nodes that run, sorted by id. */
    public List<ClusterNode> nodes() {
        return List.copyOf(nodes.values());
    }

    public ClusterNode master(int partition) {
        Lead lead = leads.get(partition);
        return lead == null ? self : nodes.getOrDefault(lead.node(), self);
    }

    /** Returns the partitions whose master is this node. */
    public IntStream mastered() {
        return IntStream.range(0, slots.partitions())
                .filter(partition -> master(partition).equals(self));
    }

    /** Returns how many slots have a leader, or had one a moment ago that still runs. */
    public int servedSlots() {
        return leads.entrySet().stream()
                .filter(lead -> nodes.containsKey(lead.getValue().node()) && isClaimed(lead.getKey()))
                .mapToInt(lead -> slots.last(lead.getKey()) - slots.first(lead.getKey()) + 1)
                .sum();
    }

    /** Returns the state of the fullest other node with a copy. */
    public Fullness fullness(int partition) {
        return fullness[partition];
    }

    /** Returns all slots in their order, also those that no node serves. */
    public List<Range> ranges() {
        return rangesOf(_ -> true);
    }

    /** Returns the slots that a node serves, in their order. */
    public List<Range> claimedRanges() {
        return rangesOf(this::isClaimed);
    }

    /** A claim outlasts an election, because commands only wait meanwhile, and a gap would make clients fail them. */
    private boolean isClaimed(int partition) {
        Lead lead = leads.get(partition);
        return lead != null && atNanos - lead.confirmedNanos() <= LEAD_NANOS;
    }

    private List<Range> rangesOf(IntPredicate isListed) {
        List<Range> ranges = new ArrayList<>();
        int first = 0;
        for (int partition = 0; partition < slots.partitions(); partition++) {
            int next = partition + 1;
            if (!isListed.test(partition)) {
                first = slots.last(partition) + 1;
            } else if (next == slots.partitions()
                    || !isListed.test(next)
                    || !master(next).equals(master(partition))) {
                ranges.add(new Range(first, slots.last(partition), master(partition)));
                first = slots.last(partition) + 1;
            }
        }
        return ranges;
    }
}
