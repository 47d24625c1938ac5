// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.MigrationStatus;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.Version;
import io.consenso.client.Admin;
import io.consenso.client.MemberDetails;
import io.consenso.client.MemberStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the members of one group have reported.
 *
 * @param members empty if none has answered
 */
record GroupStatus(String group, List<Row> members) implements StatusReport {
    static final String NO_ANSWER = "no member answers";
    static final String READY = "ready";
    static final String SILENT = "no answer";

    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

    /** The numbers are null if the member does not answer. The divergences are those that it knows of any replica. */
    record Row(
            String id,
            String role,
            @Nullable Long epoch,
            @Nullable Long committed,
            @Nullable Long applied,
            @Nullable Long snapshot,
            String health,
            List<Divergences.Report> divergences,
            List<String> overruledReplies,
            @Nullable String advice,
            @Nullable Integer toleratedFailures,
            @Nullable String migration,
            List<ConsumerRow> consumers,
            @Nullable Version build,
            @Nullable Version version,
            List<String> findings,
            boolean outside,
            boolean migrationStopped,
            @Nullable Lag lag) {
        static Row of(MemberDetails details, @Nullable Lag lag) {
            MemberStatus status = details.status();
            return new Row(
                    status.id().value(),
                    status.role().name().toLowerCase(Locale.ROOT),
                    status.epoch(),
                    status.commitIndex(),
                    status.appliedIndex(),
                    status.snapshotIndex(),
                    status.health().problem().orElse(READY),
                    details.divergences().stream()
                            .map(found -> Divergences.Report.of(found, status.id()))
                            .toList(),
                    details.overruledReplies(),
                    details.advice().orElse(null),
                    details.toleratedFailures().stream().boxed().findAny().orElse(null),
                    details.migration().map(MigrationStatus::toString).orElse(null),
                    details.consumers().stream()
                            .map(each ->
                                    new ConsumerRow(each.name(), each.position().toString(), each.lag()))
                            .toList(),
                    details.buildVersion().orElse(null),
                    details.version().orElse(null),
                    details.findings(),
                    details.isOutside(),
                    details.migration().flatMap(MigrationStatus::problem).isPresent(),
                    lag);
        }

        static Row silent(PeerId id, @Nullable Lag lag) {
            return new Row(
                    id.value(),
                    "unknown",
                    null,
                    null,
                    null,
                    null,
                    SILENT,
                    List.of(),
                    List.of(),
                    null,
                    null,
                    null,
                    List.of(),
                    null,
                    null,
                    List.of(SILENT),
                    false,
                    false,
                    lag);
        }

        boolean leads() {
            return role.equals("leader");
        }

        boolean isReady() {
            return health.equals(READY);
        }

        boolean isSilent() {
            return epoch == null;
        }

        /** Returns the health without the explanations and the advice that follow the problem. */
        String problem() {
            return isReady() ? READY : findings.getFirst();
        }

        /** Returns the advice, and what the health says after the problem. */
        Stream<String> remarks() {
            return findings.stream().skip(isReady() ? 0 : 1);
        }

        String migrationLine() {
            return id + " reports the " + migration;
        }

        List<String> cells(boolean withRemarks) {
            return Stream.of(id, role, epoch, committed, applied, snapshot, withRemarks ? health : problem())
                    .map(value -> Objects.toString(value, "-"))
                    .toList();
        }
    }

    /** What the leader has measured for a learner, even if that does not answer. */
    record Lag(long entries, double seconds) {
        String line(String id) {
            return String.format(Locale.ROOT, "Lag of %s: %d entries, %.1f s", id, entries, seconds);
        }
    }

    record ConsumerRow(String name, String position, long lag) {
        String line() {
            return "Consumer " + name + ": position " + position + ", lag " + lag;
        }
    }

    /** Asks all members. Fails if no process answers. */
    static CompletableFuture<GroupStatus> ask(String group, Admin admin) {
        return admin.status().thenCompose(first -> {
            SortedSet<PeerId> ids = new TreeSet<>(first.membership().members().keySet());
            if (!first.health().isReady()) {
                // It may be no member, and the only process that can say why.
                ids.add(first.id());
            }
            List<CompletableFuture<Optional<MemberDetails>>> asked = ids.stream()
                    .map(id -> admin.details(id, ANSWER_TIMEOUT)
                            .thenApply(Optional::of)
                            .exceptionally(_ -> Optional.empty()))
                    .toList();
            return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                    .thenApply(_ -> of(
                            group,
                            ids,
                            asked.stream().flatMap(each -> each.join().stream()).toList()));
        });
    }

    private static GroupStatus of(String group, SortedSet<PeerId> ids, List<MemberDetails> answers) {
        // A deposed leader may not know that yet, so the newest epoch counts.
        Map<PeerId, Lag> lags = new HashMap<>();
        answers.stream()
                .filter(each -> each.status().role() == Role.LEADER)
                .max(Comparator.comparingLong(each -> each.status().epoch()))
                .ifPresent(leader -> leader.learnerLags()
                        .forEach(lag -> lags.put(
                                lag.id(), new Lag(lag.entries(), lag.age().toMillis() / 1e3))));
        Map<PeerId, Row> rows = new TreeMap<>();
        ids.forEach(id -> rows.put(id, Row.silent(id, lags.get(id))));
        answers.forEach(each ->
                rows.put(each.status().id(), Row.of(each, lags.get(each.status().id()))));
        return new GroupStatus(group, List.copyOf(rows.values()));
    }

    @Override
    public String title() {
        return "Group " + group;
    }

    boolean hasLeader() {
        return members.stream().anyMatch(Row::leads);
    }

    @Override
    public int exitCode() {
        if (!hasLeader()) {
            return Consenso.FAILED;
        }
        return members.stream()
                        .allMatch(row -> row.isReady() && row.divergences().isEmpty())
                ? 0
                : Consenso.DEGRADED;
    }

    @Override
    public List<String> lines() {
        if (members.isEmpty()) {
            return List.of(NO_ANSWER);
        }
        MemberAdvice advice = MemberAdvice.of(members);
        // A row keeps its whole health, unless the table would then repeat advice.
        boolean isShared = advice.isShared();
        List<String> head = List.of("ID", "ROLE", "EPOCH", "COMMITTED", "APPLIED", "SNAPSHOT", "HEALTH");
        List<String> lines = new ArrayList<>(PrintingCommand.table(
                Stream.concat(Stream.of(head), members.stream().map(row -> row.cells(!isShared)))
                        .toList()));
        lines.addAll(VersionText.lines(members));
        lines.addAll(differences());
        toleratedFailures().ifPresent(count -> lines.add("Further failures that the group tolerates: " + count));
        members.forEach(row -> Optional.ofNullable(row.lag()).ifPresent(lag -> lines.add(lag.line(row.id()))));
        migrationReporter().map(Row::migrationLine).ifPresent(lines::add);
        consumers().forEach(consumer -> lines.add(consumer.line()));
        lines.addAll(advice.lines(text ->
                isShared || members.stream().noneMatch(row -> row.health().contains(text))));
        return Collections.unmodifiableList(lines);
    }

    List<String> differences() {
        Stream<String> overruled = members.stream()
                .flatMap(row -> row.overruledReplies().stream().map(line -> "Overruled on " + row.id() + ": " + line));
        Stream<String> found =
                Divergences.merge(members.stream()
                                .flatMap(row -> row.divergences().stream())
                                .toList())
                        .stream()
                        .map(Divergences.Report::sentence);
        return Stream.concat(found, overruled).toList();
    }

    /** A deposed leader may not know that yet, so the lowest number counts. */
    Optional<Integer> toleratedFailures() {
        return members.stream()
                .map(Row::toleratedFailures)
                .filter(Objects::nonNull)
                .min(Integer::compare);
    }

    /** Prefers the report of the leader, which learns of a failed step first. */
    Optional<Row> migrationReporter() {
        return members.stream().filter(row -> row.migration() != null).max(Comparator.comparing(Row::leads));
    }

    List<ConsumerRow> consumers() {
        return members.stream()
                .max(Comparator.comparingLong(row -> Objects.requireNonNullElse(row.applied(), 0L)))
                .map(Row::consumers)
                .orElse(List.of());
    }
}
