// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.space;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.loop.EnvelopeFields;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.ReplicaLoop;
import io.consenso.runtime.internal.node.GroupSpace;
import io.consenso.runtime.internal.wire.Envelope;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides what a replica does while disks are nearly full. Each frame of the engine says whether its sender has space.
 * A leader without space hands over. If too few voters have space, all replicas refuse commands, and queries continue.
 * Loop lane only, except {@link #refusal}.
 */
public final class DiskSpace extends LoopTask implements EnvelopeFields {
    /** The sender has too little space. */
    private static final int LOW = 1;

    /** The sender leads, and too few voters have space. */
    private static final int REFUSING = 2;

    private static final long HAND_OVER_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    /** Followers do not hear each other, so a new leader waits this long for the flags of the other voters. */
    private static final long ANSWER_NANOS = Duration.ofMillis(250).toNanos();

    private final PeerId self;
    private final GroupSpace disk;
    private final EngineFactory<?> protocol;
    private final Holds.Hold admission;
    private final Holds.Hold proposals;
    private final Holds.Hold leaseReads;

    /** The last flags of each peer that is connected. */
    private final Map<PeerId, Byte> flags = new HashMap<>();

    private boolean isReported;
    private boolean isRefusing;
    private long handOverAtNanos = Long.MIN_VALUE;
    private int handOvers;
    private long epoch;
    private long epochAtNanos;
    private volatile Optional<String> refusal = Optional.empty();

    public DiskSpace(ReplicaLoop<?> loop) {
        super(loop);
        self = loop.context().self();
        disk = loop.context().space();
        protocol = loop.setup().engine();
        String name = "free disk space";
        admission = loop.holds().create(name, Holds.Scope.ADMISSION);
        proposals = loop.holds().create(name, Holds.Scope.PROPOSALS);
        leaseReads = loop.holds().create(name, Holds.Scope.LEASE_READS);
    }

    @Override
    protected State state() {
        if (refusal.isPresent()) {
            return State.BUSY;
        }
        return isEnoughEverywhere() ? State.IDLE : State.WATCHING;
    }

    @Override
    protected long wakeAt(long nowNanos) {
        return pollWhile(refusal.isPresent(), nowNanos);
    }

    @Override
    public int flagsFor(PeerId to) {
        return (disk.isLow() ? LOW : 0) | (isRefusing ? REFUSING : 0);
    }

    @Override
    protected void onEnvelope(PeerId from, Envelope envelope, boolean isOtherStorage, long nowNanos) {
        if (!isOtherStorage && envelope.kind() == Envelope.Kind.ENGINE) {
            byte reported = (byte) (envelope.disks().space() & (LOW | REFUSING));
            flags.put(from, reported);
            if (reported != 0) {
                isReported = true;
                activate();
            }
        }
    }

    @Override
    protected void onDisconnect(PeerId peer, long nowNanos) {
        flags.remove(peer);
    }

    private boolean isEnoughEverywhere() {
        return !isReported && !disk.isLow();
    }

    public boolean isLow(PeerId peer) {
        return peer.equals(self) ? disk.isLow() : has(peer, LOW);
    }

    private boolean has(PeerId peer, int flag) {
        return (flags.getOrDefault(peer, (byte) 0) & flag) != 0;
    }

    /** Returns why this replica refuses new commands, if it does. Any thread. */
    public Optional<String> refusal() {
        return refusal;
    }

    /** Returns whether this leader may append commands. */
    public boolean allowsCommands() {
        return !isRefusing && !disk.isFull();
    }

    @Override
    protected void afterProposals(long nowNanos) {
        update(loop.engine(), loop.progress(), nowNanos);
        if (refusal.isPresent() && !admission.isTaken()) {
            // First, because the clients ask again at once.
            admission.set(true);
            loop.requests().remote().askAllToReopen();
        }
        admission.set(refusal.isPresent());
        proposals.set(isRefusing);
        leaseReads.set(!isEnoughEverywhere());
    }

    /** Decides whether commands are refused, and hands over if that helps. */
    private void update(Engine<?> engine, Progress progress, long nowNanos) {
        if (progress.epoch() != epoch) {
            epoch = progress.epoch();
            epochAtNanos = nowNanos;
        }
        if (isEnoughEverywhere() && refusal.isEmpty()) {
            return;
        }
        isReported = flags.values().stream().anyMatch(reported -> reported != 0);
        Membership members = progress.membership();
        List<PeerId> low = members.voters().stream().filter(this::isLow).toList();
        List<PeerId> usable = members.voters().stream()
                .filter(voter -> !low.contains(voter) && (voter.equals(self) || flags.containsKey(voter)))
                .toList();
        boolean isLeader = progress.role() == Role.LEADER;
        int quorum = protocol.writeQuorum(members);
        int mayHaveSpace =
                nowNanos - epochAtNanos < ANSWER_NANOS ? members.voters().size() - low.size() : usable.size();
        isRefusing = isLeader && !low.isEmpty() && mayHaveSpace < quorum;
        disk.setRefusing(isRefusing
                || progress.leader().filter(leader -> has(leader, REFUSING)).isPresent());
        refusal = refusal(progress, low);
        if (isLeader && low.contains(self) && usable.size() >= quorum && nowNanos >= handOverAtNanos) {
            handOverAtNanos = nowNanos + HAND_OVER_PAUSE_NANOS;
            engine.transferLeadership(usable.get(handOvers++ % usable.size()));
        }
    }

    private Optional<String> refusal(Progress progress, List<PeerId> low) {
        if (isRefusing) {
            return Optional.of("the disks of " + low + " are nearly full; free some space there");
        }
        return progress.leader()
                .filter(leader -> has(leader, REFUSING))
                .map(leader -> "the disks of too many voters are nearly full; the leader " + leader + " knows which")
                .or(() -> disk.isLow()
                        ? Optional.of("the disk of " + self + " is nearly full; free some space or use another replica")
                        : Optional.empty());
    }
}
