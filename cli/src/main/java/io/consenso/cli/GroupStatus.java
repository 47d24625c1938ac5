// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.MigrationStatus;
import io.consenso.PeerId;
import io.consenso.Version;
import io.consenso.client.Admin;
import io.consenso.client.MemberDetails;
import io.consenso.client.MemberStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

    private static final String NO_MEMBER = "not a member of the group";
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
            @Nullable Version version) {
        /** Creates the row of a member that reports no versions. */
        Row(
                String id,
                String role,
                @Nullable Long epoch,
                @Nullable Long committed,
                @Nullable Long applied,
                @Nullable Long snapshot,
                String health,
                List<Divergences.Report> divergences,
                @Nullable String advice,
                @Nullable Integer toleratedFailures,
                @Nullable String migration,
                List<ConsumerRow> consumers) {
            this(
                    id,
                    role,
                    epoch,
                    committed,
                    applied,
                    snapshot,
                    health,
                    divergences,
                    List.of(),
                    advice,
                    toleratedFailures,
                    migration,
                    consumers,
                    null,
                    null);
        }

        static Row of(MemberDetails details) {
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
                    details.version().orElse(null));
        }

        static Row silent(PeerId id) {
            return new Row(
                    id.value(), "unknown", null, null, null, null, SILENT, List.of(), null, null, null, List.of());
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
            return health.split("; ", 2)[0];
        }

        /** Returns the advice, and what the health says after the problem. */
        Stream<String> remarks() {
            return Stream.concat(
                    Stream.of(health.split("; ", 2)).skip(1),
                    Stream.ofNullable(advice).filter(text -> !health.contains(text)));
        }

        List<String> cells(boolean withRemarks) {
            return Stream.of(id, role, epoch, committed, applied, snapshot, withRemarks ? health : problem())
                    .map(value -> Objects.toString(value, "-"))
                    .toList();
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
            List<CompletableFuture<Row>> rows = ids.stream()
                    .map(id -> admin.details(id, ANSWER_TIMEOUT)
                            .thenApply(Row::of)
                            .exceptionally(failure -> Row.silent(id)))
                    .toList();
            return CompletableFuture.allOf(rows.toArray(CompletableFuture<?>[]::new))
                    .thenApply(all -> new GroupStatus(
                            group, rows.stream().map(CompletableFuture::join).toList()));
        });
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
        Map<String, Set<String>> advisers = advisers();
        // A row keeps its whole health, unless the table would then repeat advice.
        boolean isShared = advisers.values().stream().anyMatch(ids -> ids.size() > 1);
        advisers.keySet()
                .removeIf(text -> !isShared
                        && members.stream().anyMatch(row -> row.health().contains(text)));
        List<String> head = List.of("ID", "ROLE", "EPOCH", "COMMITTED", "APPLIED", "SNAPSHOT", "HEALTH");
        List<String> lines = new ArrayList<>(PrintingCommand.table(
                Stream.concat(Stream.of(head), members.stream().map(row -> row.cells(!isShared)))
                        .toList()));
        lines.addAll(versionLines(members));
        lines.addAll(differences());
        toleratedFailures().ifPresent(count -> lines.add("Further failures that the group tolerates: " + count));
        migration().ifPresent(lines::add);
        consumers().forEach(consumer -> lines.add(consumer.line()));
        advisers.forEach((text, ids) -> lines.add(adviceLine(text, ids)));
        return lines;
    }

    /** Returns one line for all members with the same build and version; none if there has been no upgrade to show. */
    static List<String> versionLines(List<Row> rows) {
        Map<String, Set<String>> ids = new TreeMap<>();
        boolean isUpgraded = false;
        for (Row row : rows) {
            Version build = row.build();
            Version version = row.version();
            if (build != null && !row.problem().equals(NO_MEMBER)) {
                isUpgraded |= build.application() > 1 || (version != null && !version.equals(build));
                String text = text(build) + (version == null ? "" : "; version in effect: " + text(version));
                ids.computeIfAbsent(text, first -> new TreeSet<>()).add(row.id());
            }
        }
        if (!isUpgraded) {
            return List.of();
        }
        return ids.entrySet().stream()
                .map(each -> "Build of " + String.join(", ", each.getValue()) + ": " + each.getKey())
                .toList();
    }

    static String text(Version version) {
        return version.application() + " (library " + version.library() + ")";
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
    Optional<String> migration() {
        return members.stream()
                .filter(row -> row.migration() != null)
                .max(Comparator.comparing(Row::leads))
                .map(row -> row.id() + " reports the " + row.migration());
    }

    List<ConsumerRow> consumers() {
        return members.stream()
                .max(Comparator.comparingLong(row -> Objects.requireNonNullElse(row.applied(), 0L)))
                .map(Row::consumers)
                .orElse(List.of());
    }

    static String adviceLine(String text, Set<String> ids) {
        return "Advice of " + String.join(", ", ids) + ": " + text;
    }

    /** Returns the members that give each piece of advice. */
    Map<String, Set<String>> advisers() {
        List<String> all = members.stream().flatMap(Row::remarks).toList();
        Map<String, Set<String>> ids = new LinkedHashMap<>();
        for (Row row : members) {
            row.remarks()
                    .flatMap(text -> pieces(text, all))
                    .forEach(piece ->
                            ids.computeIfAbsent(piece, first -> new TreeSet<>()).add(row.id()));
        }
        return ids;
    }

    /** Splits a text that begins or ends with the whole advice of another member, or quotes it. */
    private static Stream<String> pieces(String text, List<String> all) {
        for (String other : all) {
            if (text.startsWith(other + "; ")) {
                return Stream.of(other, text.substring(other.length() + 2)).flatMap(part -> pieces(part, all));
            }
            Matcher end = Pattern.compile("; (\\S+ says: )?" + Pattern.quote(other) + "$")
                    .matcher(text);
            if (end.find()) {
                return Stream.of(text.substring(0, end.start()), other).flatMap(part -> pieces(part, all));
            }
        }
        return Stream.of(text);
    }
}
