// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import io.consenso.PeerId;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks the version of the group. The application has a new release every few seconds, and each replica that starts uses
 * the newest one, or an older one because of a fault.
 */
public final class VersionCheck {
    private static final long RELEASE_NANOS = 4_000_000_000L;

    private final Consumer<AssertionError> finding;
    private final Map<PeerId, Integer> running = new HashMap<>();
    private final Map<PeerId, Integer> newest = new HashMap<>();
    private int highest = 1;

    public VersionCheck(Consumer<AssertionError> finding) {
        this.finding = finding;
    }

    /** Returns the version that a replica supports if it starts now with a build that is older by {@code behind}. */
    public static int at(long nowNanos, long behind) {
        return (int) Math.max(1, 1 + nowNanos / RELEASE_NANOS - behind);
    }

    /** A replica starts with a build that supports this version. */
    public void started(PeerId peer, int supported) {
        running.put(peer, supported);
        newest.merge(peer, supported, Math::max);
    }

    /** A replica has learned the version of the group, which has these members. */
    public void raised(PeerId by, int version, Set<PeerId> members) {
        if (version > running.getOrDefault(by, 0)) {
            finding.accept(new AssertionError(
                    by + " applies commands of version " + version + ", but supports only " + running.get(by)));
        }
        if (version > highest) {
            highest = version;
            members.stream()
                    .filter(member -> newest.getOrDefault(member, 0) < version)
                    .forEach(member -> finding.accept(new AssertionError(
                            "the group has version " + version + ", which " + member + " has never supported")));
        }
    }

    /** Returns whether all other replicas of these run newer builds than this one. */
    public boolean isOldest(PeerId peer, Collection<PeerId> replicas) {
        return replicas.stream()
                .allMatch(
                        other -> other.equals(peer) || running.getOrDefault(other, 0) > running.getOrDefault(peer, 0));
    }
}
