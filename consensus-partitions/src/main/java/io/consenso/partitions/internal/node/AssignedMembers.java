// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.PeerId;
import io.consenso.autopilot.ApprovedMembers;
import io.consenso.partitions.proto.Duty;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The list of the last duty, for the autopilot of one replica. The lane of the agent changes it; any thread reads. */
final class AssignedMembers implements ApprovedMembers {
    private volatile Given given = new Given(Map.of(), 0);
    private volatile Runnable onChange = () -> {};
    private Map<PeerId, String> announced = Map.of();

    /** Guarded by this. */
    private Set<PeerId> approved = Set.of();

    private record Given(Map<PeerId, String> wanted, long membersIndex) {}

    void onDuty(Duty duty, Map<String, String> addresses) {
        Map<PeerId, String> next = new TreeMap<>();
        duty.getWantedList().forEach(node -> next.put(PeerId.of(node), addresses.getOrDefault(node, "")));
        given = new Given(Map.copyOf(next), duty.getMembersIndex());
        if (!next.equals(announced)) {
            onChange.run();
            announced = given.wanted();
        }
    }

    @Override
    public void onChange(Runnable task) {
        onChange = task;
    }

    @Override
    public Map<PeerId, String> read() throws IOException {
        Map<PeerId, String> now = given.wanted();
        if (now.isEmpty()) {
            throw new IOException("the directory of the partitions has not named them yet");
        }
        return now;
    }

    /** Rule 4: with other members, the same list could add a copy that was just removed. */
    @Override
    public synchronized boolean approves(Set<PeerId> wanted, long membersIndex) {
        Given now = given;
        boolean isApproved =
                membersIndex <= now.membersIndex() && wanted.equals(now.wanted().keySet());
        approved = isApproved ? now.wanted().keySet() : Set.of();
        return isApproved;
    }

    /** Returns the nodes that the autopilot may be adding although the members do not show that yet. */
    synchronized Set<PeerId> approved() {
        return approved;
    }
}
