// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.availability;

import io.consenso.GroupCalls;
import io.consenso.testkit.history.Operation.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One {@link Round} for each partition, or for the only group. They are checked apart, because a backup has each partition at
 * a moment of its own. All lists are in the order of the partitions. Thread-safe.
 */
final class Rounds {
    private final List<Round> rounds;

    Rounds(int count, Lists lists, Acknowledgements acknowledgements) {
        rounds = Stream.generate(() -> new Round(lists, acknowledgements))
                .limit(count)
                .toList();
    }

    /** Sends one request to any group, and waits for its result. So a group that pauses soon pauses all clients. */
    void step(int client, List<GroupCalls> groups, Kind kind) throws InterruptedException {
        int number = ThreadLocalRandom.current().nextInt(rounds.size());
        rounds.get(number).step(client, groups.get(number), kind);
    }

    void requireNoWrongAnswer() {
        rounds.forEach(Round::requireNoWrongAnswer);
    }

    String lastFailure() {
        return rounds.stream().map(Round::lastFailure).distinct().collect(Collectors.joining(", "));
    }

    List<Set<Long>> acknowledged() {
        return rounds.stream().map(Round::acknowledged).toList();
    }

    void replicated(List<Set<Long>> writes) {
        for (int number = 0; number < rounds.size(); number++) {
            rounds.get(number).replicated(writes.get(number));
        }
    }

    void loseMajority() {
        rounds.forEach(Round::loseMajority);
    }

    boolean isLost() {
        return rounds.get(0).isLost();
    }

    List<Map<String, List<Long>>> read(List<GroupCalls> groups) throws ExecutionException, InterruptedException {
        List<Map<String, List<Long>>> contents = new ArrayList<>();
        for (int number = 0; number < rounds.size(); number++) {
            contents.add(rounds.get(number).read(groups.get(number)));
        }
        return contents;
    }

    /** Returns how many writes were lost with the majority. */
    int check(List<Map<String, List<Long>>> contents) {
        return IntStream.range(0, rounds.size())
                .map(number -> rounds.get(number).check(contents.get(number)))
                .sum();
    }
}
