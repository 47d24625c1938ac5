// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Transport;
import io.consenso.testkit.trace.TracedFrame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The network between all nodes. Each direction of each connection has its own options and its own random numbers. */
public final class SimulatedNetwork {
    private final Simulation simulation;
    private final List<List<Link>> links = new ArrayList<>();
    private final Map<Loss, Long> lost = new EnumMap<>(Loss.class);
    private LinkOptions options = LinkOptions.reliable();
    private @Nullable FrameFilter filter;
    private @Nullable FrameFilter fault;
    private int frameBytesMax = 64 << 20;
    private double hintShare = 0.9;
    private final Map<String, Long> sentByGroup = new HashMap<>();
    private long sent;
    private long delivered;
    private long queued;

    SimulatedNetwork(Simulation simulation) {
        this.simulation = simulation;
    }

    /** Why a frame was lost. */
    public enum Loss {
        /** A {@link FrameFilter} dropped it. */
        FILTERED,
        /** The link was cut when the frame was sent or when it arrived. */
        CUT,
        /** Random loss. */
        LOST,
        /** The frame was damaged and the receiving transport dropped it. */
        CORRUPTED,
        /** The connection was reset. */
        RESET,
        /** The queue of the link was full. */
        OVERFLOW,
        /** The frame was longer than {@link #frameBytesMax()}. */
        TOO_LARGE,
        /** No node has this name. */
        UNKNOWN_PEER,
        /** The receiving process was dead. */
        DOWN,
        /** The process had no receiver for the group. */
        UNCLAIMED
    }

    /** Sets the behavior of all links without options of their own. */
    public void options(LinkOptions all) {
        options = all;
    }

    /** Sets the behavior of one direction of a connection. */
    public void options(PeerId from, PeerId to, LinkOptions one) {
        link(from, to).override = one;
    }

    /** Returns the behavior of one direction of a connection. */
    public LinkOptions options(PeerId from, PeerId to) {
        return options(link(from, to));
    }

    /** Removes the options of single links. */
    public void sameForAll() {
        links.forEach(row -> row.forEach(link -> link.override = null));
    }

    /** Sets the filter that decides about each frame. */
    public void filter(FrameFilter decider) {
        filter = decider;
    }

    /** Removes the filter. */
    public void unfilter() {
        filter = null;
    }

    /** Sets the maximum length of a frame. Longer frames are dropped. Default: 64 MiB. */
    public void frameBytesMax(int bytes) {
        frameBytesMax = bytes;
    }

    /** Returns the maximum length of a frame. */
    public int frameBytesMax() {
        return frameBytesMax;
    }

    /** Sets how often a peer is notified that a process is gone. Default: 0.9. */
    public void disconnectHints(double share) {
        hintShare = share;
    }

    /** Cuts one direction. Frames in transit are lost. */
    public void cutOneWay(PeerId from, PeerId to) {
        cut(link(from, to), true);
    }

    /** Cuts both directions. */
    public void cut(PeerId one, PeerId other) {
        cutOneWay(one, other);
        cutOneWay(other, one);
    }

    /** Cuts all connections of one node. */
    public void isolate(PeerId peer) {
        cutWhere((from, to) -> from.equals(peer) != to.equals(peer));
    }

    /** Cuts all connections between these nodes and the others. */
    public void partition(Collection<PeerId> side) {
        Set<PeerId> one = Set.copyOf(side);
        cutWhere((from, to) -> one.contains(from) != one.contains(to));
    }

    /** Cuts all directions that match, in addition to those that are already cut. */
    public void cutWhere(BiPredicate<PeerId, PeerId> condition) {
        for (SimulatedNode from : simulation.nodes()) {
            for (SimulatedNode to : simulation.nodes()) {
                if (from != to && condition.test(from.peer(), to.peer())) {
                    cut(link(from, to), true);
                }
            }
        }
    }

    /** Connects every node to {@code center} only. Replaces all other cuts. */
    public void star(PeerId center) {
        connect((one, other) -> one.equals(center) || other.equals(center));
    }

    /** Connects each node only to its neighbors in this list. Replaces all other cuts. */
    public void chain(List<PeerId> order) {
        connect((one, other) -> order.contains(one)
                && order.contains(other)
                && Math.abs(order.indexOf(one) - order.indexOf(other)) == 1);
    }

    /** Splits the nodes into two sides with one common node. Isolates all others. Replaces all other cuts. */
    public void bridge(PeerId over, List<PeerId> left, List<PeerId> right) {
        connect((one, other) -> isWithin(left, over, one, other) || isWithin(right, over, one, other));
    }

    private static boolean isWithin(List<PeerId> side, PeerId over, PeerId one, PeerId other) {
        return (side.contains(one) || one.equals(over)) && (side.contains(other) || other.equals(over));
    }

    /** Cuts all directions that do not match and heals the others. */
    public void connect(BiPredicate<PeerId, PeerId> condition) {
        for (SimulatedNode from : simulation.nodes()) {
            for (SimulatedNode to : simulation.nodes()) {
                if (from != to) {
                    cut(link(from, to), !condition.test(from.peer(), to.peer()));
                }
            }
        }
    }

    /** Cuts and heals the connection in turns of this length until {@link #heal} or {@link #healOneWay}. */
    public void flap(PeerId one, PeerId other, Duration turn) {
        for (Link link : List.of(link(one, other), link(other, one))) {
            flap(link, ++link.flapping, true, turn);
        }
    }

    private void flap(Link link, int flapping, boolean isCut, Duration turn) {
        if (link.flapping == flapping) {
            cut(link, isCut);
            simulation.after(turn, () -> flap(link, flapping, !isCut, turn));
        }
    }

    /** Heals one direction. */
    public void healOneWay(PeerId from, PeerId to) {
        mend(link(from, to));
    }

    /** Heals all links and delivers frames that were held back. */
    public void heal() {
        for (SimulatedNode from : simulation.nodes()) {
            for (SimulatedNode to : simulation.nodes()) {
                Link link = link(from, to);
                mend(link);
                link.clogUntil = 0;
            }
        }
    }

    /** Returns whether this direction is cut. */
    public boolean isCut(PeerId from, PeerId to) {
        return link(from, to).cut;
    }

    /** Holds back all frames in this direction for this time, then delivers them together. */
    public void clog(PeerId from, PeerId to, Duration duration) {
        Link link = link(from, to);
        trace(link, "clog", duration.toNanos());
        link.clogUntil = Math.max(link.clogUntil, simulation.now() + duration.toNanos());
    }

    /** Resets a connection. The newest frames in transit are lost, and both nodes are notified. */
    public void reset(PeerId one, PeerId other) {
        for (Link link : List.of(link(one, other), link(other, one))) {
            link.reset();
            hint(link);
        }
    }

    /** Opens all connections anew: new frames do not wait for frames that are in transit. */
    public void reconnect() {
        links.forEach(row -> row.forEach(Link::reconnect));
    }

    /** Returns how many frames the members and the clients of this group have sent. */
    public long sent(String group) {
        return sentByGroup.getOrDefault(group, 0L)
                + sentByGroup.getOrDefault(Transport.FROM_CLIENT + group, 0L)
                + sentByGroup.getOrDefault(Transport.TO_CLIENT + group, 0L);
    }

    /** Returns how many frames were sent. */
    public long sent() {
        return sent;
    }

    /** Returns how many frames were delivered, including copies. */
    public long delivered() {
        return delivered;
    }

    /** Returns how many frames waited for others before they left. */
    public long queued() {
        return queued;
    }

    /** Returns how many frames were lost for this reason. */
    public long lost(Loss why) {
        return lost.getOrDefault(why, 0L);
    }

    Simulation simulation() {
        return simulation;
    }

    LinkOptions options(Link link) {
        LinkOptions own = link.override == null ? options : link.override;
        return link.fault == null ? own : link.fault.apply(own);
    }

    /** Injects a fault: changes the options of one direction until the next call. Null ends the change. */
    public void fault(PeerId from, PeerId to, @Nullable UnaryOperator<LinkOptions> change) {
        link(from, to).fault = change;
    }

    /** Sets the filter of an injected fault, which applies in addition to that of the test. Null removes it. */
    public void fault(@Nullable FrameFilter decider) {
        fault = decider;
    }

    /** Ends {@link #clog} in one direction. Frames in transit keep their time of arrival. */
    public void unclog(PeerId from, PeerId to) {
        link(from, to).clogUntil = 0;
    }

    void depart(SimulatedNode from, PeerId peer, String group, Bytes frame) {
        sent++;
        sentByGroup.merge(group, 1L, Long::sum);
        SimulatedNode to = simulation.find(peer);
        if (to == null) {
            lost.merge(Loss.UNKNOWN_PEER, 1L, Long::sum);
            return;
        }
        Link link = link(from, to);
        TracedFrame traced = simulation.trace().sent(simulation.now(), from.name(), to.name(), group, frame);
        LinkOptions how = options(link);
        Loss loss = loss(link, how, group, frame);
        if (loss != null) {
            drop(link, loss, frame, traced);
            return;
        }
        queued += link.isBusy(simulation.now()) ? 1 : 0;
        long left = link.transmit(simulation.now(), frame.length(), how);
        long arrival = link.arrival(left, how);
        if (left > simulation.now()) {
            link.addDelayed(simulation.now(), left, arrival, link(to, from));
        }
        launch(link, group, frame, traced, arrival);
        if (link.happens(how.duplication())) {
            launch(link, group, frame, traced, link.arrival(left, how));
        }
        if (link.happens(how.replay())) {
            long late = SimulatedTime.uniform(link.random, 0, how.replayWithin().toNanos());
            launch(link, group, frame, traced, link.arrival(left, how.withInOrder(false)) + late);
        }
    }

    /** As with TCP, a backlog moves only while the other process runs and both directions work. */
    long congestionNanos(SimulatedNode self, PeerId peer) {
        SimulatedNode other = simulation.find(peer);
        if (other == null || !other.isUp() || other.isPaused()) {
            return 0;
        }
        long now = simulation.now();
        Link out = link(self, other);
        Link in = link(other, self);
        return out.isBlocked(now) || in.isBlocked(now) ? 0 : Math.max(out.waitNanos(now), in.roundTripWaitNanos(now));
    }

    void delivered(Link link, Bytes frame, @Nullable TracedFrame traced) {
        delivered++;
        simulation.trace().delivered(simulation.now(), link.to.name(), link.from.name(), digest(frame), traced);
    }

    void drop(Link link, Loss why, Bytes frame, @Nullable TracedFrame traced) {
        lost.merge(why, 1L, Long::sum);
        simulation.trace().lost(simulation.now(), link.to.name(), why.name(), link.from.name(), digest(frame), traced);
    }

    /** Notifies connected peers that the node's process is gone, or not, as drawn. */
    void hintDisconnected(SimulatedNode gone) {
        for (SimulatedNode peer : simulation.nodes()) {
            if (peer == gone || !peer.isUp()) {
                continue;
            }
            Link link = link(gone, peer);
            if (!link.cut && link.happens(hintShare)) {
                hint(link);
            }
        }
    }

    private void hint(Link link) {
        SimulatedProcess told = link.to.running();
        if (told == null) {
            return;
        }
        simulation.schedule(
                new Event(told) {
                    @Override
                    void fire() {
                        trace(link, "disconnect", 0);
                        simulation.enter(told, null, () -> told.transport.disconnected(link.from.peer()));
                    }
                },
                simulation.now() + link.delay(options(link)));
    }

    private @Nullable Loss loss(Link link, LinkOptions how, String group, Bytes frame) {
        if (isDropped(filter, link, group, frame) || isDropped(fault, link, group, frame)) {
            return Loss.FILTERED;
        }
        if (link.cut) {
            return Loss.CUT;
        }
        if (frame.length() > frameBytesMax) {
            return Loss.TOO_LARGE;
        }
        if (link.underway >= how.queuedMax() || link.isFull(simulation.now(), frame.length(), how)) {
            return Loss.OVERFLOW;
        }
        if (link.happens(how.loss())) {
            return Loss.LOST;
        }
        return link.happens(how.corruption()) ? Loss.CORRUPTED : null;
    }

    private static boolean isDropped(@Nullable FrameFilter decider, Link link, String group, Bytes frame) {
        return decider != null
                && decider.decide(link.from.peer(), link.to.peer(), group, frame) == FrameFilter.Verdict.DROP;
    }

    private void launch(Link link, String group, Bytes frame, @Nullable TracedFrame traced, long arrival) {
        simulation.schedule(new Delivery(this, link, group, frame, traced), arrival);
    }

    private void mend(Link link) {
        link.flapping++;
        cut(link, false);
    }

    private void cut(Link link, boolean isCut) {
        if (link.cut != isCut) {
            link.cut = isCut;
            trace(link, isCut ? "cut" : "mend", 0);
        }
    }

    private Link link(PeerId from, PeerId to) {
        return link(simulation.node(from), simulation.node(to));
    }

    private Link link(SimulatedNode from, SimulatedNode to) {
        while (links.size() <= from.number()) {
            links.add(new ArrayList<>());
        }
        List<Link> row = links.get(from.number());
        while (row.size() <= to.number()) {
            SimulatedNode end = simulation.nodes().get(row.size());
            row.add(new Link(from, end, simulation.random("link/" + from.name() + "/" + end.name())));
        }
        return row.get(to.number());
    }

    private void trace(Link link, String what, long number) {
        simulation.trace().event(simulation.now(), link.to.name(), what, link.from.name(), number);
    }

    private static long digest(Bytes frame) {
        return ((long) frame.length() << 32) | (frame.crc32c() & 0xFFFFFFFFL);
    }
}
