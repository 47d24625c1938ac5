// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.PeerId;
import io.consenso.runtime.Replica;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The members of a test with {@link InMemoryConsenso}. It is a bean of the test's context. Thread-safe. */
public final class InMemoryCluster {
    static final String BEAN = "consensoInMemoryCluster";

    private static final int MEMBERS_MAX = 9;

    private final List<PeerId> members;
    private volatile @Nullable MemoryGroups groups;

    InMemoryCluster(int count) {
        if (count < 1 || count > MEMBERS_MAX) {
            throw new IllegalArgumentException(
                    "@InMemoryConsenso takes 1 to " + MEMBERS_MAX + " members, not " + count);
        }
        members = IntStream.range(0, count)
                .mapToObj(i -> PeerId.of(Character.toString('a' + i)))
                .toList();
    }

    /** Returns all members but the application. */
    List<PeerId> others() {
        return members.subList(1, members.size());
    }

    /** Returns their replicas of a group that has started. */
    List<Replica> otherReplicas(String group) {
        return Objects.requireNonNull(groups).otherReplicas(group);
    }

    MemoryGroups open(ReplicaSettings settings) {
        MemoryGroups opened = new MemoryGroups(members, settings);
        groups = opened;
        return opened;
    }

    /**
     * Cuts the leader of a group off from all other members, to which it then seems to have crashed. Returns its id, without
     * waiting for the next leader. If the application's own member leads, it first hands over, so the application stays with
     * the majority. A member that was cut off before is connected again.
     *
     * @throws IllegalArgumentException if there is no such group
     * @throws IllegalStateException if there are fewer than three members, or if the group has no leader for a minute
     */
    public PeerId disconnectLeader(String group) {
        if (members.size() < 3) {
            throw new IllegalStateException(
                    "a group needs three members to survive its leader, but has " + members.size());
        }
        return Objects.requireNonNull(groups).disconnectLeader(group);
    }

    /** Connects all members again. */
    public void reconnect() {
        Objects.requireNonNull(groups).reconnect();
    }
}
