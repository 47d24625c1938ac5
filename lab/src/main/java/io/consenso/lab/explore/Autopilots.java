// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Status;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.lab.explore.fault.Nodes;
import io.consenso.runtime.Replica;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The autopilots of a script, with the list that each of them reads. Founding is switched off at the first commit, or when
 * the list of a formed group changes: the new list may have only empty processes.
 */
final class Autopilots {
    static final Duration INTERVAL = Duration.ofMillis(250);

    /** The group of the frames between autopilots. */
    static final String CHANNEL = "autopilot/" + Group.NAME;

    private static final Pattern LOSS = Pattern.compile(
            "the majority is lost|has lost its data|damage|a group exists or has existed|may not found|has met a group");

    private final Group group;
    private final Nodes founders;
    private final Map<PeerId, Nodes> lists = new HashMap<>();

    Autopilots(Group group, Nodes founders) {
        this.group = group;
        this.founders = founders;
    }

    /** Gives each process that starts from now on an autopilot. */
    void install() {
        group.cluster().autopilot(peer -> () -> read(peer), this::options);
    }

    private Map<PeerId, String> read(PeerId peer) {
        return lists.getOrDefault(peer, founders).peers().stream()
                .collect(Collectors.toMap(Function.identity(), PeerId::value));
    }

    private AutopilotOptions options(PeerId peer) {
        return AutopilotOptions.defaults()
                .withInterval(INTERVAL)
                .withMayFound(founders.contains(peer) && isFoundingOn());
    }

    private boolean isFoundingOn() {
        boolean isChanged = lists.values().stream().anyMatch(list -> !list.equals(founders));
        return !group.history().events().hasCommitted()
                && !(isChanged && group.history().counted().isFormed());
    }

    void want(Nodes list, Nodes by) {
        boolean wasOn = isFoundingOn();
        by.peers().forEach(peer -> lists.put(peer, list));
        if (wasOn && !isFoundingOn()) {
            // A process reads the option when it starts.
            group.disks().emptied().peers().forEach(group::restart);
        }
    }

    /** Returns whether the leader has committed exactly these members with their present disks, and has nothing to do. */
    boolean haveReached(Nodes voters) {
        return group.leader()
                .flatMap(group.cluster()::replica)
                .filter(leader -> leader.advice().isEmpty())
                .map(Replica::status)
                .filter(status -> status.membership().index() <= status.commitIndex())
                .map(Status::membership)
                .filter(members -> isExactly(members, Set.copyOf(voters.peers())))
                .isPresent();
    }

    private boolean isExactly(Membership members, Set<PeerId> voters) {
        return members.index() > 0
                && members.change().isEmpty()
                && members.voters().equals(voters)
                && members.learners().isEmpty()
                && voters.stream().allMatch(peer -> group.disks().isKept(peer, members));
    }

    /** Returns whether some process says that data is lost. */
    boolean tellOfLoss() {
        return group.cluster().peers().stream()
                .flatMap(peer -> group.cluster().replica(peer).flatMap(Replica::advice).stream())
                .anyMatch(LOSS.asPredicate());
    }
}
