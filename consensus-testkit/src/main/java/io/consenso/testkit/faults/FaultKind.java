// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.faults;

import java.util.Locale;

/**
 * The kinds of faults that the simulator injects, from simple to complex. Simplifying a failing schedule replaces later
 * kinds by earlier ones.
 *
 * <p>Each kind defines which nodes a {@link Fault} names ({@link #where()}) and the range of its number
 * ({@link #min()}, {@link #max()}; both 0 for a kind without a number).
 */
public enum FaultKind {
    /** The power of one node fails. A part of the writes that were not synced survives. */
    CRASH(Part.PROCESS, Where.NODE, Limit.DOWN, 8, "%n loses power for %d"),
    /** The process of one node is killed. All writes survive. */
    KILL(Part.PROCESS, Where.NODE, Limit.DOWN, 4, "%n is killed and stays down for %d"),
    /** A replica is closed, so a leader hands over first. Then its process ends. */
    STOP(Part.PROCESS, Where.NODE, Limit.DOWN, 4, "%n is closed and stays down for %d"),
    /** The leader hands over to one node. If that node leads already, to the next one. */
    TRANSFER(Part.PROCESS, Where.NODE, Limit.NONE, 4, "the leader hands over to %n"),
    /** The power of one node fails in the middle of a task, after this number of further effects. */
    CRASH_IN_TASK(Part.PROCESS, Where.NODE, Limit.DOWN, 8, 0, 60, "%n loses power after %p more effects, for %d"),
    /** The power of one node fails repeatedly, this number of times, during or shortly after recovery. */
    RESTART_LOOP(Part.PROCESS, Where.NODE, Limit.DOWN, 4, 1, 6, "%n loses power, and %p times again, within %d"),
    /** A node is started for the first time at the end of this fault. The others try to form the group before. */
    LATE_START(Part.PROCESS, Where.NODE, Limit.NONE, 3, "%n is started for the first time after %d"),
    /** A node is restarted with other timeouts and bounds, which is allowed. The number selects them. */
    CHANGED_OPTIONS(Part.PROCESS, Where.NODE, Limit.NONE, 1, 1, 999, "%n runs with other options (%p) for %d"),
    /**
     * A node is restarted with a build that is older by this number of versions. The replica must refuse to start, or
     * halt, if the group has a newer version.
     */
    OLDER_BUILD(Part.PROCESS, Where.NODE, Limit.DOWN, 1, 1, 3, "%n runs an older build (-%p) for %d"),
    /** A node is restarted with other voters than its group, which must be refused. The number selects them. */
    OTHER_VOTERS(Part.PROCESS, Where.NODE, Limit.DOWN, 1, 1, 999, "%n is started with wrong voters (%p) for %d"),
    /** A node is restarted with other settings than its group, such as quorum sizes, which must be refused. */
    OTHER_SETTINGS(Part.PROCESS, Where.NODE, Limit.DOWN, 1, "%n is started with wrong settings for %d"),
    /** The power of all nodes fails. The nodes restart one after the other. */
    BLACKOUT(Part.PROCESS, Where.NONE, Limit.NONE, 3, "all lose power; they are back one after the other within %d"),
    /** A process is paused. All delayed tasks then run at once. */
    PAUSE(Part.PROCESS, Where.NODE, Limit.NONE, 5, "%n is paused for %d"),
    /** Every task of a process waits this many times longer. */
    SLOW_NODE(Part.PROCESS, Where.NODE, Limit.NONE, 2, 2, 100, "%n is %p times slower for %d"),
    /** The state machine takes this many milliseconds for each command. */
    SLOW_APPLY(Part.PROCESS, Where.NODE, Limit.NONE, 2, 1, 60_000, "%n takes %p ms to apply a command, for %d"),
    /** The state machine takes this many milliseconds to write a snapshot. */
    SLOW_SNAPSHOT(Part.PROCESS, Where.NODE, Limit.NONE, 2, 1, 60_000, "%n takes %p ms to write a snapshot, for %d"),
    /** The state machine takes this many milliseconds to restore a snapshot, including at the start of a process. */
    SLOW_RESTORE(Part.PROCESS, Where.NODE, Limit.NONE, 2, 1, 60_000, "%n takes %p ms to restore a snapshot, for %d"),
    /** The operator removes one node from the group, and adds it again. The node keeps its disk. */
    LEAVE(Part.PROCESS, Where.NODE, Limit.NONE, 4, "%n leaves the group, and joins it again after %d"),

    /** One node is disconnected from all others. */
    ISOLATE(Part.NETWORK, Where.NODE, Limit.CUT, 6, "%n is cut off from all others for %d"),
    /** The named nodes are disconnected from the others. */
    PARTITION(Part.NETWORK, Where.SOME, Limit.CUT, 6, "%n and the others cannot reach each other for %d"),
    /** Frames from the first node to the second are lost. */
    ONE_WAY(Part.NETWORK, Where.PAIR, Limit.CUT, 4, "nothing goes from %1 to %2 for %d"),
    /** Two nodes are disconnected from each other only. */
    CUT(Part.NETWORK, Where.PAIR, Limit.CUT, 4, "%1 and %2 cannot reach each other for %d"),
    /** A {@link #PARTITION} that repeatedly ends and begins again, each time after this many milliseconds. */
    FLAPPING(Part.NETWORK, Where.SOME, Limit.CUT, 2, 5, 1_000, "the links of %n fail every %p ms for %d"),
    /** Two sides are connected only through the first node. The other named nodes are one side. */
    BRIDGE(Part.NETWORK, Where.SOME, Limit.CUT, 2, "only %1 is connected to both %r and the rest for %d"),
    /** Each node in the list is connected to its neighbors only. All other nodes are isolated. */
    CHAIN(Part.NETWORK, Where.SOME, Limit.CUT, 2, "only neighbours in the chain %n are connected for %d"),
    /** All nodes are connected to one node only. */
    STAR(Part.NETWORK, Where.NODE, Limit.CUT, 2, "all are connected to %n only, for %d"),
    /** Only the first node is connected to a quorum: it reaches the named nodes, and all others are isolated. */
    QUORUM_LOSS(Part.NETWORK, Where.SOME, Limit.CUT, 2, "%1 is connected to %r, and there is no other link, for %d"),
    /** One direction holds all frames back and then delivers them together. */
    CLOG(Part.NETWORK, Where.PAIR, Limit.NONE, 3, "what goes from %1 to %2 is held back for %d"),
    /** The nodes are clogged one after the other, and released in another order, which the number selects. */
    SWIZZLE(Part.NETWORK, Where.SOME, Limit.NONE, 2, 0, 999, "the links of %n stall in turn (%p) for %d"),
    /** A connection is reset and opened again at once. */
    RESET(Part.NETWORK, Where.PAIR, Limit.NONE, 3, "the connection of %1 and %2 breaks"),
    /** This many of a thousand frames are lost. */
    LOSS(Part.NETWORK, Where.LINKS, Limit.NONE, 3, 10, 300, "%l lose %p of 1000 frames for %d"),
    /** This many of a thousand frames arrive twice. */
    DUPLICATION(Part.NETWORK, Where.LINKS, Limit.NONE, 2, 10, 500, "%l repeat %p of 1000 frames for %d"),
    /** This many of a thousand frames arrive again up to 30 seconds later. */
    REPLAY(Part.NETWORK, Where.LINKS, Limit.NONE, 3, 1, 100, "%l repeat %p of 1000 frames much later, for %d"),
    /** This many of a thousand frames are damaged. */
    CORRUPTION(Part.NETWORK, Where.LINKS, Limit.NONE, 1, 1, 300, "%l damage %p of 1000 frames for %d"),
    /** Frames arrive out of order. */
    REORDERING(Part.NETWORK, Where.LINKS, Limit.NONE, 2, "%l do not keep the order for %d"),
    /** Every frame takes this many milliseconds longer. */
    SLOW_LINK(Part.NETWORK, Where.LINKS, Limit.NONE, 2, 1, 1_000, "%l take %p ms more for %d"),
    /** The bandwidth is this many kilobits per second. At most 64 KiB wait, and the rest is dropped. */
    NARROW_LINK(Part.NETWORK, Where.LINKS, Limit.NONE, 2, 256, 100_000, "%l carry %p kbit/s for %d"),
    /** Frames take this many milliseconds longer on average. */
    DELAY(Part.NETWORK, Where.LINKS, Limit.NONE, 2, 1, 500, "%l take %p ms more on average for %d"),
    /** Some frames take up to this many milliseconds longer. */
    HEAVY_TAIL(Part.NETWORK, Where.LINKS, Limit.NONE, 2, 1, 5_000, "a few frames on %l take up to %p ms more for %d"),
    /** At most this many frames are in transit in each direction. More frames are dropped. */
    OVERFLOW(Part.NETWORK, Where.LINKS, Limit.NONE, 1, 1, 50, "%l hold no more than %p frames for %d"),
    /** All frames with this first byte are lost, which is one type of message. */
    FRAME_DROP(Part.NETWORK, Where.LINKS, Limit.NONE, 2, 1, 15, "%l lose every frame of kind %p for %d"),

    /** The clocks of one node are fast or slow by this many millionths. */
    DRIFT(Part.CLOCK, Where.NODE, Limit.NONE, 2, -50_000, 50_000, "the clocks of %n are fast by %p millionths for %d"),
    /** The wall clock of one node jumps by this many seconds, permanently. */
    CLOCK_JUMP(Part.CLOCK, Where.NODE, Limit.NONE, 2, -7_200, 7_200, "the wall clock of %n jumps by %p s"),
    /** The wall clock of one node is wrong by this many seconds. */
    CLOCK_SKEW(Part.CLOCK, Where.NODE, Limit.NONE, 1, -600, 600, "the wall clock of %n is wrong by %p s for %d"),
    /** The wall clock of one node stops. */
    CLOCK_STOP(Part.CLOCK, Where.NODE, Limit.NONE, 1, "the wall clock of %n stops for %d"),

    /** A disk hangs. */
    DISK_STALL(Part.DISK, Where.NODE, Limit.NONE, 3, "the disk of %n hangs for %d"),
    /** Every sync takes this many milliseconds on average. */
    SLOW_DISK(Part.DISK, Where.NODE, Limit.NONE, 2, 1, 300, "the disk of %n takes %p ms to sync for %d"),
    /** The next write fails and the replica must halt. It is restarted in the end. */
    FAILED_WRITE(Part.DISK, Where.NODE, Limit.DOWN, 2, "a write on %n fails; it is restarted after %d"),
    /** The next sync fails and the replica must halt. It is restarted in the end. */
    FAILED_SYNC(Part.DISK, Where.NODE, Limit.DOWN, 2, "a sync on %n fails; it is restarted after %d"),
    /** Every write fails because the disk is full, and the replica must halt. It is restarted in the end. */
    FULL_DISK(Part.DISK, Where.NODE, Limit.DOWN, 2, "the disk of %n is full for %d"),
    /** The free space is below the minimum. The replica must continue without a restart when space returns. */
    LOW_SPACE(Part.DISK, Where.NODE, Limit.NONE, 3, "the disk of %n has too little space for %d"),
    /** A bit flips in the received part of a snapshot. The replica detects it and fetches the snapshot again. */
    ROT_FETCH(Part.DISK, Where.NODE, Limit.NONE, 1, "a bit flips in the snapshot that %n is fetching"),
    /**
     * A log entry on disk is damaged, at this position in thousandths. If the number is even, the replica must repair it.
     * Otherwise the storage does not open any more, and the disk is replaced in the end.
     */
    ROT_ENTRY(Part.DISK, Where.NODE, Limit.DAMAGE, 1, 0, 1_000, "entry %p/1000 of %n is damaged for %d"),
    /** The hard state on disk, such as term and vote, is damaged. The disk is replaced in the end. */
    ROT_VOTE(Part.DISK, Where.NODE, Limit.DAMAGE, 1, "the vote of %n is damaged; its disk is replaced after %d"),
    /** The newest snapshot on disk is damaged. The replica must repair it. */
    ROT_SNAPSHOT(Part.DISK, Where.NODE, Limit.DAMAGE, 1, "the newest snapshot of %n is damaged for %d"),
    /** A node loses its power and its disk. It returns with an empty disk. */
    LOST_DISK(Part.DISK, Where.NODE, Limit.DAMAGE, 2, "%n loses power and disk, and gets an empty one after %d"),
    /** A node starts with an empty disk. It must not take part before an operator confirms the loss. */
    WIPED_DISK(Part.DISK, Where.NODE, Limit.WIPE, 3, "%n runs with an empty disk by mistake for %d");

    private final Part part;
    private final Where where;
    private final Limit limit;
    private final int weight;
    private final long min;
    private final long max;
    private final String phrase;

    FaultKind(Part part, Where where, Limit limit, int weight, String phrase) {
        this(part, where, limit, weight, 0, 0, phrase);
    }

    FaultKind(Part part, Where where, Limit limit, int weight, long min, long max, String phrase) {
        this.part = part;
        this.where = where;
        this.limit = limit;
        this.weight = weight;
        this.min = min;
        this.max = max;
        this.phrase = phrase;
    }

    /** The part of the system that breaks. */
    public enum Part {
        /** Links between nodes. */
        NETWORK,
        /** Processes and their power. */
        PROCESS,
        /** Clocks. */
        CLOCK,
        /** Disks. */
        DISK
    }

    /** The nodes that a fault names. */
    public enum Where {
        /** None; it affects all. */
        NONE,
        /** One. */
        NODE,
        /** Two; the order may matter. */
        PAIR,
        /** One or more; the order may matter. */
        SOME,
        /** None for all links, one for all links of this node, two for one direction. */
        LINKS
    }

    /** Limits on how much is broken at the same time. */
    enum Limit {
        /** No limit. */
        NONE,
        /** Cuts. */
        CUT,
        /** Nodes that are down. */
        DOWN,
        /** Nodes whose disk has lost data. */
        DAMAGE,
        /** Nodes that run with an empty disk; others may be down meanwhile. */
        WIPE
    }

    /** Returns the part that breaks. */
    public Part part() {
        return part;
    }

    /** Returns which nodes a fault of this kind names. */
    public Where where() {
        return where;
    }

    /** Returns the minimum of the number. */
    public long min() {
        return min;
    }

    /** Returns the maximum of the number. */
    public long max() {
        return max;
    }

    /** Returns whether a fault of this kind has a number. */
    public boolean hasNumber() {
        return min < max;
    }

    /** Returns whether a fault of this kind has an end. */
    public boolean lasts() {
        return this != RESET && this != TRANSFER && this != CLOCK_JUMP && this != ROT_FETCH;
    }

    /** Returns whether a disk loses data. Such faults are limited to what a group must survive. */
    public boolean isDamage() {
        return limit == Limit.DAMAGE || limit == Limit.WIPE;
    }

    /** Returns the name in {@link FaultSchedule#text()}: lower case with hyphens. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the kind with this {@link #text()}. Throws {@link IllegalArgumentException} if there is none. */
    public static FaultKind parse(String text) {
        for (FaultKind kind : values()) {
            if (kind.text().equals(text)) {
                return kind;
            }
        }
        throw new IllegalArgumentException("unknown kind of fault: " + text);
    }

    Limit limit() {
        return limit;
    }

    /** Returns the relative frequency. Kinds that have revealed most losses of data are more frequent. */
    int weight() {
        return weight;
    }

    String phrase() {
        return phrase;
    }

    long mildest() {
        return Math.max(min, Math.min(max, 0));
    }
}
