// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Standing.Phase;
import io.consenso.internal.advice.WaitLog.Advice;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Decides for a process that is not a member whether it founds a group or waits to be added.
 *
 * <p>It founds one only if each wanted process has just answered that it is empty, wants the same, and has never met a
 * group. The answers may be outdated a moment later. That is safe, because the runtime forms a group only when all
 * founders have bound their storages to it.
 *
 * <p>For example, A, B and C are wanted and empty. While C is silent, A and B wait, because C may have the data of a
 * group. When C answers that it is empty, all three found the group. If C later returns with an empty disk, A and B
 * answer as members, so C waits until their leader adds it.
 */
record BootstrapPlanner(GroupView now) {
    /** Founders that all answer need far less time, unless their settings differ. */
    private static final long FOUNDING_NANOS_MAX = Duration.ofSeconds(45).toNanos();

    Step next() {
        Set<PeerId> answered = now.answers().keySet();
        List<PeerId> members = now.saying(answered, report -> report.phase() == Phase.MEMBER);
        if (now.own().phase() == Phase.RESTORED) {
            return now.ifSettled(asBackup());
        } else if (!members.isEmpty()) {
            return Step.Wait.expected(awaitGroup(members));
        } else if (now.own().hasGroup() || now.metGroupAt().isPresent()) {
            return new Step.Wait(awaitLostGroup());
        } else if (now.own().phase() == Phase.FOUNDING) {
            return new Step.Wait(awaitFounders());
        }
        return now.ifSettled(asEmpty());
    }

    /** Returns whether this process may found the group, and has heard of none although one had the time to reach it. */
    boolean awaitsFounding() {
        return (now.own().phase() == Phase.EMPTY || now.own().phase() == Phase.FOUNDING)
                && now.own().refusesFounding().isEmpty()
                && now.wanted().isSettled()
                && now.saying(now.answers().keySet(), Report::hasGroup).isEmpty();
    }

    private String awaitGroup(List<PeerId> members) {
        if (now.wanted().failure().isEmpty() && !now.wanted().contains(now.self())) {
            return now.self() + " is neither a member nor wanted; stop it, or add it to the wanted members";
        }
        PeerId best = now.saying(members, report -> !report.ledMembers().isEmpty()).stream()
                .findFirst()
                .orElse(members.getFirst());
        return "waits until the group adds this replica"
                + now.report(best)
                        .flatMap(Report::advice)
                        .map(advice -> "; " + best + " says: " + advice)
                        .orElse("");
    }

    private Advice awaitLostGroup() {
        return Advice.expected("a group exists or has existed, according to "
                        + (now.own().hasGroup()
                                ? "the data of " + now.self()
                                : now.metGroupAt().orElseThrow())
                        + ", but no member answers. Start the members. If all their data is lost, restore a backup")
                .withLastResort("To begin empty, which loses every command of that group, stop all processes,"
                        + " delete their data and start them");
    }

    private Advice awaitFounders() {
        Membership founders = now.own().standing().founders().orElseThrow();
        List<PeerId> missing = founders.voters().stream()
                .filter(peer -> !now.says(peer, report -> isFounding(report, founders)))
                .toList();
        String founds = "founds the group " + founders;
        if (!missing.isEmpty()) {
            return Advice.expected(founds + ", and waits for " + missing + ". Start them")
                    .withLastResort("If the group was never formed, delete the data of " + now.self()
                            + ". It contains no commands, only the promise to found this group");
        }
        long nowNanos = Objects.requireNonNull(now.answers().get(now.self())).askedAtNanos();
        return nowNanos - now.membersSinceNanos() < FOUNDING_NANOS_MAX
                ? Advice.expected(founds)
                : Advice.fault(founds
                        + ", but the founders do not agree. See the logs: one may have another engine or other settings."
                        + " Then correct them, and delete its data, which contains no commands yet");
    }

    private static boolean isFounding(Report report, Membership founders) {
        return report.phase() == Phase.FOUNDING && report.standing().founders().equals(Optional.of(founders));
    }

    private Step asBackup() {
        if (now.metGroupAt().isPresent()) {
            return Step.Wait.fault("has a restored backup, but "
                    + now.metGroupAt().get() + " belongs to a group. To join"
                    + " that group, move the data of " + now.self() + " aside. To use the backup, which lacks all later"
                    + " commands, move the data of all others aside and restart " + now.self());
        }
        Set<PeerId> wanted = now.wanted().members().keySet();
        return now.disagreement(wanted)
                .or(() -> unwanted(wanted))
                .or(() -> blocker(
                        wanted, report -> report.phase() == Phase.EMPTY || report.equals(now.own()), "use the backup"))
                .orElseGet(() -> new Step.Found(Membership.of(List.of(now.self())), /* isRestored= */ true));
    }

    /**
     * Returns the step of an empty process. If a peer has begun to found a group, this process uses the same founders
     * even if the list has changed since, because that peer has bound its storage to them.
     */
    private Step asEmpty() {
        Optional<Membership> begun = now.answers().values().stream()
                .map(Answer::report)
                .filter(report -> report.phase() == Phase.FOUNDING)
                .flatMap(report -> report.standing().founders().stream())
                .findFirst();
        Set<PeerId> founders =
                begun.<Set<PeerId>>map(Membership::voters).orElse(now.wanted().voters());
        Set<PeerId> needed = new TreeSet<>(founders);
        needed.addAll(now.wanted().members().keySet());
        Predicate<Report> agrees = report -> report.refusesFounding().isEmpty()
                && (report.phase() == Phase.EMPTY
                        || begun.filter(those -> isFounding(report, those)).isPresent());
        return now.disagreement(needed)
                .or(() -> unwanted(needed))
                .or(() -> awaitRestore(needed))
                .or(() -> blocker(needed, agrees, "found a group"))
                .orElseGet(() -> founders.contains(now.self())
                        ? found(begun, founders)
                        : Step.Wait.expected("waits until " + founders + " have founded the group"));
    }

    /** A restored log can take long to apply. If anything is in its way, the restored process reports that. */
    private Optional<Step> awaitRestore(Set<PeerId> needed) {
        List<PeerId> restored = now.saying(
                needed,
                report -> report.phase() == Phase.RESTORED && report.health().isLive());
        return restored.size() == 1
                ? Optional.of(
                        Step.Wait.expected("waits until " + restored.getFirst() + " has started the restored group"))
                : Optional.empty();
    }

    private Step found(Optional<Membership> begun, Set<PeerId> founders) {
        try {
            return new Step.Found(
                    begun.orElseGet(() -> Membership.of(founders, now.saying(founders, Report::isWitness))),
                    /* isRestored= */ false);
        } catch (IllegalArgumentException e) {
            return Step.Wait.fault("cannot found a group: " + e.getMessage());
        }
    }

    private Optional<Step> unwanted(Set<PeerId> needed) {
        return needed.contains(now.self())
                ? Optional.empty()
                : Optional.of(Step.Wait.expected(now.self() + " is not among the wanted members " + needed));
    }

    private Optional<Step> blocker(Set<PeerId> needed, Predicate<Report> agrees, String purpose) {
        List<PeerId> silent =
                needed.stream().filter(peer -> now.report(peer).isEmpty()).toList();
        return now.saying(needed, report -> !report.health().isLive() || !agrees.test(report)).stream()
                .findFirst()
                .map(peer -> objection(
                        "does not " + purpose + ", because " + peer + " ",
                        now.report(peer).orElseThrow()))
                .or(() -> silent.isEmpty()
                        ? Optional.empty()
                        : Optional.of(Advice.expected(
                                "waits for an answer from " + silent + ", which may have the data of a group;"
                                        + " start all wanted members, each with this group")))
                .map(Step.Wait::new);
    }

    private static Advice objection(String subject, Report report) {
        if (!report.health().isLive()) {
            return Advice.fault(
                    subject + "has stopped: " + report.health().problem().orElse(""));
        }
        Optional<Advice> refusal = report.refusesFounding().map(reason -> Advice.fault(subject + reason));
        return switch (report.phase()) {
            case EMPTY -> refusal.orElseGet(() -> Advice.fault(subject + "is empty"));
            case RESTORED -> Advice.fault(subject + "has a restored backup, which only one process may have");
            case FOUNDING ->
                refusal.orElseGet(() -> Advice.fault(subject + "founds the group "
                                + report.standing().founders().orElseThrow())
                        .withLastResort("If that was never formed, delete its data, which contains no commands"));
            case OUTSIDE, MEMBER -> Advice.fault(subject + "belongs to a group");
        };
    }
}
