// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.Divergence;
import io.consenso.ForeignText;
import io.consenso.Health;
import io.consenso.LearnerLag;
import io.consenso.MigrationStatus;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.Version;
import io.consenso.engine.MembershipCodec;
import io.consenso.runtime.internal.feed.Place;
import io.consenso.runtime.internal.wire.DivergenceCodec;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.MigrationCodec;
import io.consenso.runtime.proto.MemberReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** All that a member has reported about itself and its group. */
public final class MemberDetails {
    private final MemberStatus status;
    private final Optional<Version> build;
    private final Optional<Version> version;
    private final Optional<String> advice;
    private final List<String> findings;
    private final boolean isOutside;
    private final OptionalInt toleratedFailures;
    private final List<Divergence> divergences;
    private final List<String> overruledReplies;
    private final Optional<MigrationStatus> migration;
    private final List<ConsumerStatus> consumers;
    private final List<LearnerLag> learnerLags;

    private MemberDetails(MemberReport report) {
        status = new MemberStatus(
                PeerId.of(report.getSelf()),
                ForeignText.line(report.getEngine()),
                Role.valueOf(report.getRole()),
                report.getEpoch(),
                report.getCommitIndex(),
                report.getAppliedIndex(),
                report.getSnapshotIndex(),
                MembershipCodec.decode(report.getMembership()),
                new Health(report.getLive(), line(report.hasProblem(), report.getProblem())));
        build = report.hasBuild() ? Optional.of(EntryCodec.fromProto(report.getBuild())) : Optional.empty();
        version = report.hasVersion() ? Optional.of(EntryCodec.fromProto(report.getVersion())) : Optional.empty();
        advice = line(report.hasAdvice(), report.getAdvice());
        findings = report.getFindingsList().stream().map(ForeignText::line).toList();
        isOutside = report.getOutside();
        toleratedFailures =
                report.hasToleratedFailures() ? OptionalInt.of(report.getToleratedFailures()) : OptionalInt.empty();
        overruledReplies =
                report.getOverruledRepliesList().stream().map(ForeignText::line).toList();
        divergences = report.getDivergencesList().stream()
                .map(DivergenceCodec::decode)
                .toList();
        migration =
                report.hasMigration() ? Optional.of(MigrationCodec.decode(report.getMigration())) : Optional.empty();
        learnerLags = report.getLearnersList().stream()
                .map(each -> new LearnerLag(
                        PeerId.of(each.getId()), each.getEntries(), Duration.ofNanos(each.getAgeNanos())))
                .toList();
        consumers = report.getConsumersList().stream()
                .map(each -> new ConsumerStatus(
                        ForeignText.line(each.getName()), Place.decode(each.getHandled()), each.getLag()))
                .toList();
    }

    static MemberDetails of(MemberReport report) {
        return new MemberDetails(report);
    }

    private static Optional<String> line(boolean isPresent, String text) {
        return isPresent ? Optional.of(ForeignText.line(text)) : Optional.empty();
    }

    /** Returns the role, the log positions and the health. */
    public MemberStatus status() {
        return status;
    }

    /** Returns the newest version that the build of the member supports. */
    public Optional<Version> buildVersion() {
        return build;
    }

    /** Returns the version that is in effect on the member. Empty for a witness. */
    public Optional<Version> version() {
        return version;
    }

    /** Returns {@link io.consenso.runtime.Replica#advice}: what the autopilot waits for. */
    public Optional<String> advice() {
        return advice;
    }

    /**
     * Returns the parts of the health and of the advice, each once. If the member is not ready, the first one is its main
     * problem.
     */
    public List<String> findings() {
        return findings;
    }

    /** Returns whether the replica has not become a member yet, or knows that it was removed. */
    public boolean isOutside() {
        return isOutside;
    }

    /** Returns {@link io.consenso.runtime.Replica#toleratedFailures}, which only the leader knows. */
    public OptionalInt toleratedFailures() {
        return toleratedFailures;
    }

    /** Returns the lag of each learner. Empty unless the member leads. */
    public List<LearnerLag> learnerLags() {
        return learnerLags;
    }

    /** Returns {@link io.consenso.runtime.Replica#migration}. */
    public Optional<MigrationStatus> migration() {
        return migration;
    }

    /** Returns the named consumers of the group, sorted by name. */
    public List<ConsumerStatus> consumers() {
        return consumers;
    }

    /** Returns the {@linkplain io.consenso.runtime.Replica#overruledReplies() overruled replies} of this member. */
    public List<String> overruledReplies() {
        return overruledReplies;
    }

    /** Returns the members that this one knows to differ from the group. */
    public List<Divergence> divergences() {
        return divergences;
    }
}
