// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.cli.internal.RemotePartitions;
import io.consenso.client.StateDigest;
import io.consenso.runtime.internal.wire.CheckProblems;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the digests of the states at one log entry.
 *
 * @param members the members that have a state
 * @param divergences what the members have found by themselves
 */
record CheckResult(long index, List<Row> members, List<Divergences.Report> divergences) {
    private static final String AGREES = "agrees";
    private static final String DIFFERS = "differs";
    private static final String DISPUTED = "disputed";
    private static final String UNCHECKED = "unchecked";

    /** Either the digest or the problem is null. */
    record Row(
            String id,
            String result,
            @Nullable String digest,
            @Nullable String problem) {
        List<String> cells() {
            return List.of(id, Objects.toString(digest, "-"), problem == null ? result : result + ": " + problem);
        }
    }

    static CheckResult of(
            long index, Membership group, Map<PeerId, StateDigest> digests, List<Divergences.Report> divergences) {
        Optional<String> right = rightDigest(group, digests);
        List<Row> rows = new ArrayList<>();
        digests.forEach((id, digest) -> {
            String result = digest.value()
                    .map(value -> right.map(wanted -> wanted.equals(value) ? AGREES : DIFFERS)
                            .orElse(DISPUTED))
                    .orElse(UNCHECKED);
            rows.add(new Row(
                    id.value(),
                    result,
                    digest.value().orElse(null),
                    digest.problem().orElse(null)));
        });
        return new CheckResult(index, rows, divergences);
    }

    /** Returns the only digest, or that of a majority of the voters with a state. */
    private static Optional<String> rightDigest(Membership group, Map<PeerId, StateDigest> digests) {
        List<String> values = digests.values().stream()
                .flatMap(digest -> digest.value().stream())
                .distinct()
                .toList();
        List<Optional<String>> votes = digests.entrySet().stream()
                .filter(member -> group.isVoter(member.getKey()))
                .map(member -> member.getValue().value())
                .toList();
        return values.stream()
                .filter(value -> values.size() == 1
                        || 2 * votes.stream().filter(Optional.of(value)::equals).count() > votes.size())
                .findFirst();
    }

    int exitCode() {
        if (!ids(DIFFERS).isEmpty() || !ids(DISPUTED).isEmpty() || !divergences.isEmpty()) {
            return Consenso.DIFFERENT;
        }
        return ids(UNCHECKED).isEmpty() ? 0 : Consenso.DEGRADED;
    }

    /** Returns whether no difference was found, and a member was busy with a snapshot. */
    boolean isWorthRepeating() {
        return exitCode() == Consenso.DEGRADED
                && members.stream().anyMatch(row -> CheckProblems.WRITING_SNAPSHOT.equals(row.problem()));
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>(PrintingCommand.table(Stream.concat(
                        Stream.of(List.of("ID", "DIGEST", "RESULT")),
                        members.stream().map(Row::cells))
                .toList()));
        lines.addAll(differences());
        if (exitCode() == 0) {
            lines.add("All members have the same state at entry " + index + ".");
        } else if (!ids(UNCHECKED).isEmpty()) {
            lines.add("Not checked: " + String.join(", ", ids(UNCHECKED)) + ".");
        }
        return lines;
    }

    private List<String> differences() {
        List<String> lines = new ArrayList<>();
        for (String id : ids(DIFFERS)) {
            lines.add("The state of " + id + " differs from the majority at entry " + index + ".");
        }
        if (!ids(DISPUTED).isEmpty()) {
            lines.add("The states differ at entry " + index + ", and none has a majority.");
        }
        divergences.stream()
                .filter(report -> !report.isOfState() || report.index() != index)
                .forEach(report -> lines.add(report.sentence()));
        return lines;
    }

    /** Returns the code for all partitions. A difference outweighs a partition that could not be checked. */
    static int exitCodeOfAll(List<RemotePartitions.Outcome<CheckResult>> outcomes) {
        List<Integer> codes = outcomes.stream()
                .map(outcome -> outcome.value().map(CheckResult::exitCode).orElse(Consenso.FAILED))
                .toList();
        return Stream.of(Consenso.DIFFERENT, Consenso.FAILED, Consenso.DEGRADED)
                .filter(codes::contains)
                .findFirst()
                .orElse(0);
    }

    static List<String> linesOfAll(List<RemotePartitions.Outcome<CheckResult>> outcomes) {
        Findings different = new Findings();
        Findings unchecked = new Findings();
        for (RemotePartitions.Outcome<CheckResult> outcome : outcomes) {
            unchecked.addFailure(outcome);
            outcome.value().ifPresent(result -> {
                result.differences().forEach(sentence -> different.add(outcome.number(), sentence));
                result.members().stream()
                        .filter(row -> row.result().equals(UNCHECKED))
                        .forEach(row ->
                                unchecked.add(outcome.number(), row.id() + " was not checked: " + row.problem()));
            });
        }
        long equal = outcomes.stream()
                .filter(outcome ->
                        outcome.value().filter(result -> result.exitCode() == 0).isPresent())
                .count();
        List<String> lines = new ArrayList<>(different.lines());
        lines.addAll(unchecked.lines());
        lines.add("In " + equal + " of " + outcomes.size() + " partitions, all members have the same state.");
        return lines;
    }

    private List<String> ids(String result) {
        return members.stream()
                .filter(row -> row.result().equals(result))
                .map(Row::id)
                .toList();
    }
}
