// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.version;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Version;
import io.consenso.runtime.internal.wire.Format;
import io.consenso.runtime.internal.wire.SupportedVersion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * Decides on the leader when the version of the group rises. Every frame contains the version that its sender supports.
 * When all members support a higher version than the group has, the leader proposes an entry that raises it. Loop lane
 * only.
 *
 * <p>The first leader of a group also counts the reports from the founding, once. So the version precedes the first
 * command, even if a founder is slow or has failed since.
 */
public final class VersionAgreement {
    private final PeerId self;
    private final Version own;
    private final UnaryOperator<Version> loggable;
    private final Map<PeerId, Version> supported = new HashMap<>();

    private final Map<PeerId, Version> ofFounders = new HashMap<>();
    private boolean isFounding;

    /** The highest version that this leader has proposed. */
    private Version proposed = Version.FIRST;

    private boolean isRefused;

    /** The peers whose build has replayed their log, without a suspected divergence. */
    private final Set<PeerId> fit = new HashSet<>();

    private boolean awaitsReplay;

    /** Processes that the engine was asked to add, with the index of the members at that time. */
    private final Map<PeerId, Long> joining = new HashMap<>();

    /**
     * @param loggable lowers a version that all members support to one that may be logged
     * @param isFounding whether the replica starts with an empty log
     */
    public VersionAgreement(PeerId self, Version own, UnaryOperator<Version> loggable, boolean isFounding) {
        this.isFounding = isFounding;
        this.self = self;
        this.own = own;
        this.loggable = loggable;
    }

    /** Records the version that a peer has reported. */
    void heard(PeerId peer, Version version) {
        if (!version.equals(supported.put(peer, version))) {
            fit.remove(peer);
        }
        if (isFounding) {
            ofFounders.put(peer, version);
        }
    }

    /** Forgets the reports from the founding. */
    void endFounding() {
        isFounding = false;
        ofFounders.clear();
    }

    /** Records whether a peer can take part. Call it after {@link #heard}. */
    void heardFit(PeerId peer, boolean isFit) {
        if (isFit) {
            fit.add(peer);
        } else {
            fit.remove(peer);
        }
    }

    /** Returns whether the last call of {@link #next} has held a version back for a member that cannot take part yet. */
    boolean awaitsReplay() {
        return awaitsReplay;
    }

    /** Forgets all reports. The peers that run report again with their next messages. */
    public void forgetReports() {
        supported.clear();
        fit.clear();
    }

    /** Returns the peers without a report. */
    public Set<PeerId> silent(Set<PeerId> peers) {
        Set<PeerId> silent = new TreeSet<>(peers);
        silent.removeAll(supported.keySet());
        silent.remove(self);
        return silent;
    }

    /** Forgets what a peer has reported, because it may return with another build. */
    void disconnected(PeerId peer) {
        supported.remove(peer);
        fit.remove(peer);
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
     * Returns the version that the leader must propose now, once. Empty if the group already has it, or if a member has
     * not reported its version.
     *
     * @param group the version of the group at the applied position
     */
    Optional<Version> next(Version group, Membership membership) {
        awaitsReplay = false;
        Version reached = isRefused ? group : group.union(proposed);
        if (reached.includes(own)) {
            return Optional.empty();
        }
        Version common = own;
        joining.values()
                .removeIf(index ->
                        index < membership.index() && membership.change().isEmpty());
        Set<PeerId> members = new HashSet<>(membership.members().keySet());
        members.addAll(joining.keySet());
        for (PeerId peer : members) {
            Version reported = ofFounders.getOrDefault(peer, supported.getOrDefault(peer, Version.FIRST));
            common = common.common(peer.equals(self) ? own : reported);
        }
        endFounding();
        common = loggable.apply(common);
        // A member whose new build differs from the seals must still be able to go back.
        awaitsReplay = Format.SEALS.isPartOf(group)
                && !reached.includes(common)
                && membership.members().keySet().stream().anyMatch(peer -> !peer.equals(self) && !fit.contains(peer));
        if (reached.includes(common) || awaitsReplay) {
            return Optional.empty();
        }
        proposed = proposed.union(common);
        isRefused = false;
        return Optional.of(group.union(common));
    }

    /** Returns why these processes cannot become members; empty if they can. */
    public Optional<String> refusal(Version group, Set<PeerId> added) {
        Version needed = group.union(proposed);
        for (PeerId peer : added) {
            Version version = supported.get(peer);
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
