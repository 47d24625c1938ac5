// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.availability;

import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.ConsensusException;
import io.consenso.GroupCalls;
import io.consenso.testkit.history.Operation.Kind;
import io.consenso.tests.processes.load.Audit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** The requests of all clients in one history of the group or the partitions, to lists of their own. Thread-safe. */
final class Round {
    private static final int LISTS = 4;

    private final Lists lists;
    private final Audit audit;
    private final String prefix = "load-" + UUID.randomUUID().toString().substring(0, 8);
    private final Set<Integer> createdGroups = ConcurrentHashMap.newKeySet();
    private volatile String lastFailure = "none";
    private volatile boolean isLost;
    private volatile Set<Long> replicated = Set.of();

    Round(Lists lists, Audit audit) {
        this.lists = lists;
        this.audit = audit;
    }

    private List<String> names(int group) {
        return IntStream.range(0, LISTS)
                .mapToObj(i -> prefix + "-" + group + "-" + i)
                .toList();
    }

    /**
     * Sends one request to any list of any group, and waits for its result. So a group that pauses soon pauses all clients.
     * Until the lists exist, only client 0 does anything.
     */
    void step(int client, List<GroupCalls> groups, Kind kind, RandomGenerator random) throws InterruptedException {
        int group = random.nextInt(groups.size());
        try {
            if (client == 0 && !createdGroups.contains(group)) {
                lists.create(groups.get(group), names(group));
                createdGroups.add(group);
            }
            if (createdGroups.contains(group)) {
                request(client, groups.get(group), names(group).get(random.nextInt(LISTS)), kind);
            }
        } catch (ExecutionException e) {
            lastFailure = String.valueOf(e.getCause());
            require(
                    e.getCause() instanceof ConsensusException
                            && !(e.getCause() instanceof ConsensusException.Rejected),
                    "a request fails with " + e.getCause());
        }
    }

    private void request(int client, GroupCalls group, String name, Kind kind)
            throws ExecutionException, InterruptedException {
        boolean wasLost = isLost;
        long id = audit.begin(client, name, kind);
        try {
            audit.answered(id, kind == Kind.COMMAND ? lists.append(group, name, id) : lists.length(group, name));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ConsensusException failure) {
                audit.failed(id, failure);
            }
            throw e;
        }
        require(!wasLost, "client " + client + " got an answer for " + name + " while the majority is lost");
    }

    String lastFailure() {
        return lastFailure;
    }

    int acknowledgedCount() {
        return audit.timings()
                .writes()
                .where(write -> write.key().startsWith(prefix))
                .count();
    }

    /** Notes that every member has these writes, so that they must survive the loss of the majority. */
    void replicated(Set<Long> writes) {
        replicated = writes;
    }

    /** From now on, any answer to a new request is wrong. */
    void loseMajority() {
        isLost = true;
    }

    boolean isLost() {
        return isLost;
    }

    /** Returns the lists of each group. */
    List<Map<String, List<Long>>> read(List<GroupCalls> groups) throws ExecutionException, InterruptedException {
        require(createdGroups.size() == groups.size(), "nothing was written; the last failure: " + lastFailure);
        List<Map<String, List<Long>>> contents = new ArrayList<>();
        for (int group = 0; group < groups.size(); group++) {
            Map<String, List<Long>> content = new TreeMap<>();
            for (String name : names(group)) {
                content.put(name, lists.tokens(groups.get(group), name));
            }
            contents.add(content);
        }
        return contents;
    }

    /**
     * Checks all requests against the contents after the last one. Returns how many writes were lost with the majority. The
     * groups are checked apart, because a backup has each partition at a moment of its own.
     */
    int check(List<Map<String, List<Long>>> contents) {
        audit.requireLinearizable();
        Set<Long> required = isLost ? replicated : audit.acknowledged();
        return contents.stream()
                .mapToInt(content -> audit.requireLists(content, required))
                .sum();
    }
}
