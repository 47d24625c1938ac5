// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trace;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.runtime.ReplicaListener;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The events of a simulation in their order. The same seed gives the same trace on every JVM. All traces keep a
 * {@link #hash()} to compare runs; recording traces also keep the events.
 *
 * <p>The simulation records what nodes, disks and network do. Other code adds roles, commits, client operations and
 * faults. These additions are for readers and do not change the hash, so a recorded run has the same hash as one that
 * is not recorded. Not thread-safe.
 */
public final class Trace {
    private final @Nullable TraceStore store;
    // Accessed by key only, never iterated.
    private final Map<Long, TraceEvent> open = new HashMap<>();
    private FrameLabels labels = (_, _) -> "frame";
    private LongSupplier clock = () -> 0;
    private long hash = 0x9E3779B97F4A7C15L;
    private long events;
    private long frames;
    private long opened;

    private Trace(@Nullable TraceStore store) {
        this.store = store;
    }

    /** How an operation of a client ended. */
    public enum Outcome {
        /** It was executed. */
        OK,
        /** It may have been executed or not. */
        UNKNOWN,
        /** It was not executed. */
        FAILED
    }

    /** Creates a trace that keeps only the hash. */
    public static Trace hashOnly() {
        return new Trace(null);
    }

    /** Creates a trace that keeps all events, some hundred thousand of a few hundred bytes for a busy minute. */
    public static Trace recording() {
        return new Trace(new TraceStore(Integer.MAX_VALUE, 0, Long.MAX_VALUE));
    }

    /**
     * Creates a trace that keeps the newest events: this number of frequent ones, such as messages and writes, and the
     * same number of rare ones, such as crashes, roles, cuts and operations. Throws {@link IllegalArgumentException} if
     * the number is not positive.
     */
    public static Trace recordingLast(int eventsMax) {
        if (eventsMax < 1) {
            throw new IllegalArgumentException("a trace of " + eventsMax + " events");
        }
        return new Trace(new TraceStore(eventsMax, 0, Long.MAX_VALUE));
    }

    /** Creates a trace that keeps all rare events, and frequent ones only between these points in virtual time. */
    public static Trace recordingBetween(Duration from, Duration to) {
        return new Trace(new TraceStore(Integer.MAX_VALUE, from.toNanos(), to.toNanos()));
    }

    /** Returns a hash of all events so far and their order. */
    public long hash() {
        return hash;
    }

    /** Returns how many events the hash covers. */
    public long events() {
        return events;
    }

    /** Returns whether events are kept. */
    public boolean isRecording() {
        return store != null;
    }

    /** Returns a copy of the kept events in their order; empty if the trace does not record. */
    public List<TraceEvent> recorded() {
        return store == null ? List.of() : store.events();
    }

    /** Returns a line for each kept event: seconds, node, kind, details. */
    public List<String> lines() {
        return recorded().stream().map(TraceEvent::toString).toList();
    }

    /** Writes {@link #lines()} into a file and returns the file. */
    public Path writeTo(Path file) throws IOException {
        try (BufferedWriter out = Files.newBufferedWriter(file)) {
            for (TraceEvent event : recorded()) {
                out.append(event.toString()).append('\n');
            }
        }
        return file;
    }

    /** Sets how frames are labeled that are sent from now on. */
    public void labels(FrameLabels namer) {
        labels = namer;
    }

    /** Records that the node has this role. */
    public void role(PeerId node, Role role, long epoch) {
        tell(TraceEvent.Kind.ROLE, node.value(), "", role.name(), epoch);
    }

    /** Records which leader the node knows, if any. */
    public void leader(PeerId node, Optional<PeerId> leader, long epoch) {
        tell(TraceEvent.Kind.LEADER, node.value(), leader.map(PeerId::value).orElse(""), "", epoch);
    }

    /** Records that the node knows all entries up to this index to be committed. */
    public void committed(PeerId node, long index) {
        tell(TraceEvent.Kind.COMMITTED, node.value(), "", "", index);
    }

    /** Records that the node has applied all entries up to this index. */
    public void applied(PeerId node, long index) {
        tell(TraceEvent.Kind.APPLIED, node.value(), "", "", index);
    }

    /** Records that the node has a durable snapshot. */
    public void snapshot(PeerId node, long index, boolean installed) {
        tell(TraceEvent.Kind.SNAPSHOT, node.value(), "", installed ? "installed" : "taken", index);
    }

    /** Records that the node's replica has halted. */
    public void halted(PeerId node, Throwable cause) {
        tell(TraceEvent.Kind.HALTED, node.value(), "", String.valueOf(cause), 0);
    }

    /** Records a note about a node. Does not change the hash, unlike {@code Simulation.note}. */
    public void note(PeerId node, String text) {
        tell(TraceEvent.Kind.NOTE, node.value(), "", text, 0);
    }

    /** Records that a check failed. */
    public void failure(String why) {
        tell(TraceEvent.Kind.FAILURE, "-", "", why, 0);
    }

    /** Records that a client sent a request to the node. Returns the operation's number for {@link #completed}. */
    public long invoked(String client, PeerId node, String what) {
        return begin(TraceEvent.Kind.INVOKED, client, node.value(), what);
    }

    /** Records the result of an operation. Ignored if the operation is unknown. */
    public void completed(long operation, Outcome outcome, String answer) {
        end(TraceEvent.Kind.COMPLETED, operation, (outcome.name() + " " + answer).strip());
    }

    /** Records a fault and the names of the affected nodes. Returns its number for {@link #faultEnded}. */
    public long fault(String what, String where) {
        return begin(TraceEvent.Kind.FAULT, "-", where, what);
    }

    /** Records that a fault is over. Ignored if the fault is unknown. */
    public void faultEnded(long fault) {
        end(TraceEvent.Kind.FAULT_ENDED, fault, "");
    }

    /** Returns a listener that records the roles, leaders, snapshots and the halt of the node's replica. */
    public ReplicaListener listener(PeerId node) {
        return new TraceListener(this, node);
    }

    /** Sets the source of the virtual time. Called by the simulation. */
    public void clock(LongSupplier nanos) {
        clock = nanos;
    }

    /** Records an event of the simulation and adds it to the hash. Called by the simulation. */
    public void event(long nowNanos, String who, String what, String detail, long number) {
        hash(nowNanos, who, what, detail, number);
        if (store != null) {
            TraceEvent.Kind kind = TraceEvent.Kind.of(what);
            boolean isBetweenNodes = switch (kind) {
                case CUT, MEND, CLOG, DISCONNECT -> true;
                default -> false;
            };
            String text = kind == TraceEvent.Kind.OTHER ? (what + " " + detail).strip() : detail;
            store.add(
                    nowNanos, kind, who, isBetweenNodes ? detail : "", isBetweenNodes ? "" : text, number, 0, nowNanos);
        }
    }

    /** Records that a frame was sent; null if the trace does not record. Does not change the hash. */
    public @Nullable TracedFrame sent(long nowNanos, String from, String to, String group, Bytes frame) {
        if (store == null) {
            return null;
        }
        String label = store.covers(nowNanos) ? labels.label(group, frame) : "frame";
        TracedFrame traced = new TracedFrame(++frames, nowNanos, label);
        store.add(nowNanos, TraceEvent.Kind.SENT, from, to, label, frame.length(), traced.id(), nowNanos);
        return traced;
    }

    /** Records that a frame arrived. */
    public void delivered(long nowNanos, String to, String from, long digest, @Nullable TracedFrame frame) {
        hash(nowNanos, to, "deliver", from, digest);
        if (store != null && frame != null) {
            store.add(
                    nowNanos,
                    TraceEvent.Kind.DELIVERED,
                    to,
                    from,
                    frame.label(),
                    digest,
                    frame.id(),
                    frame.sentNanos());
        }
    }

    /** Records that a frame was lost, and why. */
    public void lost(long nowNanos, String to, String why, String from, long digest, @Nullable TracedFrame frame) {
        hash(nowNanos, to, why, from, digest);
        if (store != null && frame != null) {
            String text = frame.label() + " [" + why + "]";
            store.add(nowNanos, TraceEvent.Kind.LOST, to, from, text, digest, frame.id(), frame.sentNanos());
        }
    }

    private void tell(TraceEvent.Kind kind, String node, String peer, String text, long number) {
        if (store != null) {
            long now = clock.getAsLong();
            store.add(now, kind, node, peer, text, number, 0, now);
        }
    }

    private long begin(TraceEvent.Kind kind, String node, String peer, String text) {
        if (store == null) {
            return 0;
        }
        long id = ++opened;
        long now = clock.getAsLong();
        open.put(id, store.add(now, kind, node, peer, text, 0, id, now));
        return id;
    }

    private void end(TraceEvent.Kind kind, long id, String text) {
        TraceEvent begun = open.remove(id);
        if (store != null && begun != null) {
            store.add(clock.getAsLong(), kind, begun.node(), begun.peer(), text, 0, id, begun.nanos());
        }
    }

    private void hash(long nowNanos, String who, String what, String detail, long number) {
        events++;
        mix(nowNanos);
        mix(who.hashCode());
        mix(what.hashCode());
        mix(detail.hashCode());
        mix(number);
    }

    private void mix(long value) {
        long mixed = (hash ^ value) * 0xBF58476D1CE4E5B9L;
        hash = mixed ^ (mixed >>> 31);
    }
}
