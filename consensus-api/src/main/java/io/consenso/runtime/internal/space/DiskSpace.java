// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.space;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.internal.disk.SpaceState;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.loop.EnvelopeFields;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.node.GroupSpace;
import io.consenso.runtime.internal.wire.PeerFlag;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides what a replica does while disks are nearly full. Each frame of the engine says whether its sender has space.
 * A leader without space hands over. If too few voters have space, all replicas refuse commands, and queries continue.
 * After a release of the reserve on any member, migrations pause. Loop lane only, unless a method says otherwise.
 */
public final class DiskSpace extends LoopTask implements EnvelopeFields {
    /** Followers do not hear each other, so a new leader waits this long for the flags of the other voters. */
    private static final long ANSWER_NANOS = Duration.ofMillis(250).toNanos();

    /** After a release, the application has this long to delete rows. Then a migration goes on, because it may free space too. */
    private static final long MIGRATION_PAUSE_NANOS = Duration.ofMinutes(2).toNanos();

    private final LocalRequests requests;
    private final PeerId self;
    private final GroupSpace disk;
    private final EngineFactory<?> protocol;
    private final Holds.Hold admission;
    private final Holds.Hold proposals;
    private final Holds.Hold leaseReads;

    private boolean isRefusing;
    private boolean needsSuccessor;
    private long epoch;
    private long epochAtNanos;

    /** Since when this leader knows that it or a follower needs its released reserve. */
    private OptionalLong releasedAtNanos = OptionalLong.empty();

    private volatile Optional<String> refusal = Optional.empty();

    public DiskSpace(TaskContext loop, LocalRequests requests) {
        super(loop);
        this.requests = requests;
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
        if (awaitsSpace()) {
            return State.BUSY;
        }
        return isEnoughEverywhere() ? State.IDLE : State.WATCHING;
    }

    @Override
    protected long wakeAt(long nowNanos) {
        return pollWhile(awaitsSpace(), nowNanos);
    }

    /** The group must not sleep meanwhile, because only frames tell the others that space has returned. */
    private boolean awaitsSpace() {
        return refusal.isPresent() || disk.state() == SpaceState.RELEASED;
    }

    @Override
    public int flagsFor(PeerId to) {
        boolean isReleased =
                disk.state() == SpaceState.RELEASED && loop.progress().role() == Role.FOLLOWER;
        return PeerFlag.LOW_SPACE.bitIf(isLow(self)) | PeerFlag.REFUSING.bitIf(isRefusing || isReleased);
    }

    /** Returns whether no member reports a nearly full disk. */
    public boolean isEnoughEverywhere() {
        return !disk.state().isNearlyFull()
                && !loop.peers().anyReports(PeerFlag.LOW_SPACE)
                && !loop.peers().anyReports(PeerFlag.REFUSING);
    }

    public boolean isLow(PeerId peer) {
        return peer.equals(self) ? disk.state().refusesCommands() : has(peer, PeerFlag.LOW_SPACE);
    }

    private boolean has(PeerId peer, PeerFlag flag) {
        return loop.peers().of(peer).reports(flag);
    }

    /** Returns why this replica refuses new commands, if it does. Any thread. */
    public Optional<String> refusal() {
        return refusal;
    }

    /** Returns whether this leader may append commands. */
    public boolean allowsCommands() {
        return !isRefusing && disk.state() != SpaceState.FULL;
    }

    /** Returns false while this leader or a follower keeps newly released space for the deletions of the application. */
    public boolean allowsMigration(long nowNanos) {
        return !isAnyReleased() || nowNanos - releasedAtNanos.orElse(nowNanos) >= MIGRATION_PAUSE_NANOS;
    }

    /** Only for a leader, because the flag means something else when it comes from one. */
    private boolean isAnyReleased() {
        return disk.state() == SpaceState.RELEASED || loop.peers().anyReports(PeerFlag.REFUSING);
    }

    /** Returns what an operator should know about the disks. Any thread. */
    public Optional<String> advice() {
        if (refusal.isPresent()) {
            return refusal.map(reason -> "commands fail with NoSpace, because " + reason);
        }
        SpaceState state = reported();
        String remedy =
                state == SpaceState.RELEASED ? ", and its reserve is released; delete data now" : "; free some space";
        return state.isNearlyFull()
                ? Optional.of("the disk of " + self + " is nearly full" + remedy)
                : Optional.empty();
    }

    /** Returns the state of this replica's disk for the operator. Any thread. */
    public SpaceState reported() {
        return disk.stateWith(loop.context().storage().stateDisk());
    }

    @Override
    protected void afterProposals(long nowNanos) {
        update(loop.progress(), nowNanos);
        noteRelease(nowNanos);
        if (refusal.isPresent() && !admission.isTaken()) {
            // First, because the clients ask again at once.
            admission.set(true);
            requests.remote().askAllToReopen();
        }
        admission.set(refusal.isPresent());
        proposals.set(isRefusing);
        leaseReads.set(!isEnoughEverywhere());
    }

    private void noteRelease(long nowNanos) {
        if (!loop.isLeader() || !isAnyReleased()) {
            releasedAtNanos = OptionalLong.empty();
        } else if (releasedAtNanos.isEmpty()) {
            releasedAtNanos = OptionalLong.of(nowNanos);
        }
    }

    /** Decides whether commands are refused. */
    private void update(Progress progress, long nowNanos) {
        if (progress.epoch() != epoch) {
            epoch = progress.epoch();
            epochAtNanos = nowNanos;
        }
        if (isEnoughEverywhere() && refusal.isEmpty()) {
            return;
        }
        Membership members = progress.membership();
        List<PeerId> low = members.voters().stream().filter(this::isLow).toList();
        List<PeerId> usable = members.voters().stream()
                .filter(voter -> !low.contains(voter)
                        && (voter.equals(self) || loop.peers().of(voter).hasFlags()))
                .toList();
        boolean isLeader = progress.role() == Role.LEADER;
        int quorum = protocol.writeQuorum(members);
        int mayHaveSpace =
                nowNanos - epochAtNanos < ANSWER_NANOS ? members.voters().size() - low.size() : usable.size();
        isRefusing = isLeader && !low.isEmpty() && mayHaveSpace < quorum;
        disk.setRefusing(isRefusing
                || progress.leader()
                        .filter(leader -> has(leader, PeerFlag.REFUSING))
                        .isPresent());
        refusal = refusal(progress, low);
        if (isLow(self) && !isLeader && progress.leader().isPresent()) {
            // The leader has the data, so an outdated copy on this disk is not the last one.
            loop.context().needRoom();
        }
        needsSuccessor = low.contains(self) && usable.size() >= quorum;
    }

    /** Returns whether this replica lacks space, and enough other voters have some. */
    public boolean needsSuccessor() {
        return needsSuccessor;
    }

    private Optional<String> refusal(Progress progress, List<PeerId> low) {
        if (isRefusing) {
            return Optional.of("the disks of " + low + " are nearly full; free some space there");
        }
        return progress.leader()
                .filter(leader -> has(leader, PeerFlag.REFUSING))
                .map(leader -> "the disks of too many voters are nearly full; the leader " + leader + " knows which")
                .or(() -> isLow(self)
                        ? Optional.of("the disk of " + self + " is nearly full; free some space or use another replica")
                        : Optional.empty());
    }
}
