// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.version;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Version;
import io.consenso.runtime.internal.core.loop.Peers;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.Format;
import io.consenso.runtime.internal.wire.PeerFlag;
import io.consenso.runtime.internal.wire.SupportedVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Decides on the leader when the version of the group rises. Every frame contains the version that its sender supports.
 * When all members support a higher version than the group has, the leader proposes an entry that raises it, unless a
 * member waits for the operator. Loop lane only.
 *
 * <p>Each leader of a new group also counts the reports from the founding, once. So the version precedes the first
 * command, even if a founder is slow or has failed since.
 *
 * <p>The {@linkplain #floor floor} needs no reports, because a member that does not support it cannot take part anyway.
 */
public final class VersionAgreement {
    private final PeerId self;
    private final Version own;
    private final Peers reports;

    private final Map<PeerId, Version> ofFounders = new HashMap<>();
    private boolean isFounding;

    /** What a silent founder is taken to support: the {@code oldestVersion} of this build, or else {@link Version#FIRST}. */
    private final Version ofSilentFounder;

    /** The highest version that this leader has proposed. */
    private Version proposed = Version.FIRST;

    private boolean isRefused;
    private boolean isPreparing;
    private Predicate<Version> preparation = _ -> true;

    // The first rounds whose reports count.
    private long versionsRound;
    private long flagsRound;

    private boolean awaitsReplay;

    /** Processes that the engine was asked to add, with the index of the members at that time. */
    private final Map<PeerId, Long> joining = new HashMap<>();

    /**
     * Creates the agreement of a replica.
     *
     * @param isFounding whether the replica starts with an empty log
     */
    public VersionAgreement(ReplicaContext context, Peers reports, boolean isFounding) {
        this.isFounding = isFounding;
        this.reports = reports;
        self = context.self();
        own = context.version();
        int oldest = context.options().oldestVersion();
        ofSilentFounder = oldest == 1 ? Version.FIRST : new Version(own.library(), oldest);
    }

    /** Records the version that a peer has reported during the founding. */
    void heard(PeerId peer, Version version) {
        if (isFounding) {
            ofFounders.put(peer, version);
        }
    }

    /** Sets the last step before a version is proposed. It is repeated until it returns true. */
    public void prepareWith(Predicate<Version> step) {
        preparation = step;
    }

    /** Returns whether only that step has held a version back in {@link #next}, since the last call of this method. */
    boolean takePreparing() {
        boolean wasPreparing = isPreparing;
        isPreparing = false;
        return wasPreparing;
    }

    /** Forgets the reports from the founding. */
    void endFounding() {
        isFounding = false;
        ofFounders.clear();
    }

    private Optional<Version> supported(PeerId peer) {
        return reports.of(peer).versionSince(versionsRound);
    }

    private boolean hasFlags(PeerId peer) {
        return reports.of(peer).hasFlagsSince(flagsRound);
    }

    void forgetFlags() {
        flagsRound = reports.beginRound();
    }

    /** Returns whether the build of the peer has replayed its log, without a suspected divergence. */
    private boolean isFit(PeerId peer) {
        return hasFlags(peer) && !reports.of(peer).reports(PeerFlag.UNFIT);
    }

    /** Returns whether the last call of {@link #next} has held a version back for a member that cannot take part yet. */
    boolean awaitsReplay() {
        return awaitsReplay;
    }

    /** Forgets all reports. The peers that run report again with their next messages. */
    public void forgetReports() {
        forgetFlags();
        versionsRound = flagsRound;
    }

    /** Returns the peers without a report. */
    public Set<PeerId> silent(Set<PeerId> peers) {
        Set<PeerId> silent = new TreeSet<>(peers);
        silent.removeIf(peer -> supported(peer).isPresent());
        silent.remove(self);
        return silent;
    }

    /** Forgets everything. What a replica has heard before it leads can be old. */
    void leaderChanged() {
        forgetReports();
        proposed = Version.FIRST;
        joining.clear();
    }

    /** Counts these processes as members until the members change. A change can take effect after its deadline. */
    public void mayJoin(Set<PeerId> added, Membership current) {
        added.forEach(peer -> joining.put(peer, current.index()));
    }

    /**
     * Allows the last proposal to be repeated, because the engine has refused proposals, perhaps including that of the
     * version.
     */
    void refused() {
        isRefused = true;
    }

    /**
     * Returns the version that the leader must propose now, once. Empty if the group already has it, if a member has
     * not reported its version, or if a group with older data must first reach the {@link #floor}.
     *
     * @param group the version of the group at the applied position
     * @param isEmpty whether the group has had no command
     * @param isManual whether this replica waits for the operator
     * @param approved the limit if any member waits for the operator
     * @param limit the highest version to propose, even in a new group
     */
    Optional<Version> next(
            Version group, Membership membership, boolean isEmpty, boolean isManual, Version approved, Version limit) {
        awaitsReplay = false;
        Version reached = reached(group);
        // A new group has no former build to go back to.
        boolean isNew = group.equals(Version.FIRST) && (isFounding || isEmpty);
        if (!isNew) {
            endFounding();
            if (!Format.BASE.isPartOf(group)) {
                return Optional.empty();
            }
        }
        if (reached.includes(own.common(limit)) || (isManual && !isNew && reached.includes(approved))) {
            return Optional.empty();
        }
        Version common = common(group, membership).common(group.union(limit));
        endFounding();
        List<PeerId> others = membership.members().keySet().stream()
                .filter(peer -> !peer.equals(self))
                .toList();
        if (!isNew
                && (isManual
                        || others.stream()
                                .anyMatch(peer ->
                                        hasFlags(peer) && reports.of(peer).reports(PeerFlag.MANUAL)))) {
            common = common.common(group.union(approved));
        }
        // A member whose new build differs from the seals must still be able to go back.
        awaitsReplay = !isNew && !reached.includes(common) && !others.stream().allMatch(this::isFit);
        if (reached.includes(common) || awaitsReplay) {
            return Optional.empty();
        }
        // This comes last, because it may replace states, and so end the way back to the former build.
        isPreparing = !preparation.test(common);
        if (isPreparing) {
            awaitsReplay = true;
            return Optional.empty();
        }
        return Optional.of(propose(group, common));
    }

    /** Returns the version that brings the group to {@link Format#FLOOR}, once. Empty if the group has reached it. */
    Optional<Version> floor(Version group) {
        return Format.BASE.isPartOf(reached(group)) ? Optional.empty() : Optional.of(propose(group, Format.FLOOR));
    }

    /** Returns the version that the group has when the pending proposals are applied. */
    private Version reached(Version group) {
        return isRefused ? group : group.union(proposed);
    }

    private Version propose(Version group, Version wanted) {
        Version raised = wanted.union(Format.FLOOR);
        proposed = proposed.union(raised);
        isRefused = false;
        return group.union(raised);
    }

    /** Returns the highest version that all members are known to support. */
    Version common(Version group, Membership membership) {
        return builds(group, membership).values().stream().reduce(own, Version::common);
    }

    /** Returns what each present or possible member supports. */
    private Map<PeerId, Version> builds(Version group, Membership membership) {
        Version ofSilent = group.equals(Version.FIRST) ? ofSilentFounder : Version.FIRST;
        joining.values()
                .removeIf(index ->
                        index < membership.index() && membership.change().isEmpty());
        Set<PeerId> members = new HashSet<>(membership.members().keySet());
        members.addAll(joining.keySet());
        Map<PeerId, Version> builds = new TreeMap<>();
        for (PeerId peer : members) {
            Version reported = ofFounders.getOrDefault(peer, supported(peer).orElse(ofSilent));
            builds.put(peer, peer.equals(self) ? own : reported);
        }
        return builds;
    }

    /** Returns what keeps the group from the version of its newest build, with one sentence for each member. */
    List<String> obstacles(Version group, Membership membership) {
        Map<PeerId, Version> builds = builds(group, membership);
        // A witness supports any version of the application.
        Version newest = builds.values().stream()
                .filter(build -> build.application() < Integer.MAX_VALUE)
                .reduce(own, Version::union);
        // A lower version of the library matters only if nothing else would rise.
        Version needed = newest.application() > group.application() ? new Version(1, newest.application()) : newest;
        List<String> obstacles = new ArrayList<>();
        builds.forEach((peer, build) -> {
            if (!peer.equals(self) && !hasFlags(peer)) {
                obstacles.add(peer + " does not answer");
            } else if (!build.common(newest).includes(needed)) {
                obstacles.add(peer + " only supports " + SupportedVersion.describe(build.common(newest)));
            } else if (!peer.equals(self) && !isFit(peer)) {
                obstacles.add(peer + " is not ready");
            }
        });
        return obstacles;
    }

    /** Returns why these processes cannot become members; empty if they can. */
    public Optional<String> refusal(Version group, Set<PeerId> added) {
        Version needed = group.union(proposed);
        for (PeerId peer : added) {
            Version version = supported(peer).orElse(null);
            if (version == null) {
                return Optional.of("the version of " + peer + " is unknown");
            } else if (!version.includes(needed)) {
                return Optional.of("the group uses " + SupportedVersion.describe(needed) + ", but " + peer
                        + " only supports " + SupportedVersion.describe(version) + "; start it with "
                        + SupportedVersion.remedy(needed, version));
            }
        }
        return Optional.empty();
    }
}
