// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore.fault;

import io.consenso.PeerId;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Something that holds for replicas or links, or that happens to replicas.
 *
 * @param nodes the replicas, or the senders
 * @param others the receivers; none for a condition of replicas
 * @param message the kind of message that is lost; empty for other conditions
 */
public record Condition(Kind kind, Nodes nodes, Nodes others, String message) {
    public static final Comparator<Condition> ORDER = Comparator.comparing(Condition::kind)
            .thenComparingInt(condition -> condition.nodes.bits())
            .thenComparingInt(condition -> condition.others.bits())
            .thenComparing(Condition::message);

    public enum Kind {
        /** The power is off. */
        DOWN(true),
        /** Frames from and to the replica take 20 ms. */
        LATE(true),
        /** Writes of the log do not return. */
        HANG(true),
        /** The power fails, and the replica starts again. */
        RESTART(false),
        /** The replica starts again with an empty disk, and nobody tells it. */
        EMPTY(false),
        /** As {@link #EMPTY}, but the replica starts with {@code join}. */
        REJOIN(false),
        /** As {@link #EMPTY}, and the operator calls {@code replaceStorage}. */
        REPLACE(false),
        /** The replica starts again with the disk that it had before its last one. */
        RETURN(false),
        /** The power fails, and the replica starts again with its snapshot and its last entry damaged. */
        DAMAGE(false),
        /** The process stands still for 2.5 election timeouts, which is longer than an election takes. */
        PAUSE(false),
        /** The replica takes a snapshot and deletes its log. */
        COMPACT(false),
        /** All frames between two sets are lost. */
        CUT(true),
        /** All frames in one direction are lost. */
        MUTE(true),
        /** One kind of message is lost in one direction. "Inquiry" means the frames of the autopilots. */
        LOSE(true);

        /** The ways to lose a disk. */
        public static final List<Kind> LOSSES = List.of(EMPTY, REJOIN, REPLACE);

        /** Whether the condition holds for whole phases. The others happen when a phase begins. */
        public final boolean lasts;

        Kind(boolean lasts) {
            this.lasts = lasts;
        }

        public boolean isOfLinks() {
            return this == CUT || this == MUTE || this == LOSE;
        }
    }

    public static Condition of(Kind kind, Nodes nodes) {
        return new Condition(kind, nodes, Nodes.NONE, "");
    }

    /** Returns a condition of links. The sides of a cut get a fixed order, so that equal cuts are equal. */
    public static Condition of(Kind kind, Nodes from, Nodes to, String message) {
        return kind == Kind.CUT && to.bits() < from.bits()
                ? new Condition(kind, to, from, message)
                : new Condition(kind, from, to, message);
    }

    public static Condition cut(Nodes one, Nodes other) {
        return of(Kind.CUT, one, other, "");
    }

    /** Returns whether frames in this direction are affected. */
    public boolean covers(PeerId from, PeerId to) {
        return (nodes.contains(from) && others.contains(to))
                || (kind == Kind.CUT && nodes.contains(to) && others.contains(from));
    }

    public Condition renamed(List<Nodes> names) {
        return of(kind, nodes.renamed(names), others.renamed(names), message);
    }

    @Override
    public String toString() {
        return kind.name().toLowerCase(Locale.ROOT)
                + (message.isEmpty() ? "" : ":" + message)
                + ":" + nodes
                + (others.isEmpty() ? "" : "/" + others);
    }
}
