// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.quiescence.Pacing;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Format;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts on the leader how many more voters may fail. It needs no frames of its own: each frame of the engine says whether
 * its sender can take part. A voter is silent if none has arrived for a whole round. Rounds run on the clock of the engine,
 * so none passes while the group sleeps. Only full runs of the loop count. Loop lane only, unless a method says
 * otherwise.
 *
 * <p>A silent voter counts for up to four election timeouts plus two seconds, and longer while many groups are awake. In a
 * sleeping group, it counts until its connection ends.
 */
final class FailureTolerance {
    /** The sender knows no leader, has not caught up after a start or a snapshot, is in a dispute, or its disk hangs. */
    static final int UNFIT = 4;

    private final ReplicaContext context;
    private final EngineFactory<?> protocol;
    private final Pacing pacing;
    private final ShortPath shortPath;
    private final DiskSpace space;
    private final long roundNanos;
    private final Map<PeerId, Report> reports = new ConcurrentHashMap<>();
    private long round;
    private long roundEndNanos = Long.MIN_VALUE;
    private boolean isFit;
    private volatile int tolerated;

    /** @param isOld whether the peer reports a version of the library that lacks {@link Format#MEMBER_CALLS} */
    private record Report(boolean isFit, boolean isOld, long round) {}

    FailureTolerance(ReplicaContext context, GroupSetup<?> setup, Pacing pacing, ShortPath shortPath, DiskSpace space) {
        this.context = context;
        protocol = setup.engine();
        this.pacing = pacing;
        this.shortPath = shortPath;
        this.space = space;
        roundNanos = 2 * setup.timeoutNanos();
    }

    /** Returns the count from the last time at which this replica led. Any thread. */
    int tolerated() {
        return tolerated;
    }

    /** Returns whether the peer is known to have an older build, or to be held at its version. Any thread. */
    boolean isOld(PeerId peer) {
        Report report = reports.get(peer);
        return report != null && report.isOld();
    }

    /** Returns the flag for a frame. An older build would take it for a lack of space, and use no lease meanwhile. */
    int flagFor(PeerId to) {
        return isFit || isOld(to) ? 0 : UNFIT;
    }

    /** Records an accepted frame. Only a member with the whole log agrees to sleep. */
    void heard(PeerId peer, Envelope envelope) {
        if (envelope.kind() == Envelope.Kind.ENGINE || envelope.kind() == Envelope.Kind.ASLEEP) {
            boolean isOld = !Format.MEMBER_CALLS.isPartOf(envelope.version());
            reports.put(peer, new Report((envelope.disks().space() & UNFIT) == 0, isOld, round));
        }
    }

    void disconnected(PeerId peer) {
        reports.remove(peer);
    }

    /**
     * Decides whether this replica can take part. Call it before the messages of each poll are sent, also on the {@link
     * ShortPath}: no input reports that a disk hangs.
     */
    void follow(Progress progress, boolean isSound, long nowNanos) {
        isFit = isSound
                && progress.leader().isPresent()
                && !context.node().log().isWritingSince(nowNanos - ReplicaContext.HANGING_NANOS);
    }

    /** Counts at the end of a run. */
    void settle(Progress progress, long nowNanos) {
        Membership members = progress.membership();
        long time = pacing.time(nowNanos);
        if (time >= roundEndNanos) {
            round++;
            roundEndNanos = time + roundNanos;
            // Otherwise the next frames would take the short path, which does not report them.
            members.members().keySet().forEach(shortPath::forget);
        }
        if (progress.role() == Role.LEADER) {
            int afterChange = members.change()
                    .filter(Membership.Change::isDecided)
                    .map(change -> spare(new Membership(change.voters(), new TreeSet<>())))
                    .orElse(Integer.MAX_VALUE);
            tolerated = Math.max(0, Math.min(spare(members), afterChange));
        }
    }

    /** A witness counts like any voter, because each write quorum contains a voter with data. */
    private int spare(Membership members) {
        int able = 0;
        for (PeerId voter : members.voters()) {
            able += takesPart(voter) && !space.isLow(voter) ? 1 : 0;
        }
        return able - Math.max(protocol.writeQuorum(members), protocol.electionQuorum(members));
    }

    private boolean takesPart(PeerId voter) {
        if (voter.equals(context.self())) {
            return isFit;
        }
        Report report = reports.get(voter);
        return report != null && report.isFit() && report.round() >= round - 1 && !pacing.isSilent(voter);
    }
}
