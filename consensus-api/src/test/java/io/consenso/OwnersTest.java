// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.consenso.runtime.internal.core.apply.ApplyLane;
import io.consenso.runtime.internal.core.loop.ProposalBatcher;
import io.consenso.runtime.internal.core.loop.ReplicaLoop;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that each decision of the runtime has one owner, and that features see only a part of the core. */
class OwnersTest {
    private static final JavaClasses RUNTIME = new ClassFileImporter().importPath("target/classes/io/consenso/runtime");

    @ParameterizedTest(name = "only {2} calls {0}.{1}")
    @CsvSource({
        "Engine, snapshotTaken, Compaction",
        "PeerView, record, Peers",
        "Engine, transferLeadership, LeadershipTransfer",
        "Engine, avoidAsLeaders, LeadershipTransfer",
        "Engine, resign, LeadershipTransfer",
        "Engine, propose, ProposalBatcher",
        "HealthProblems, obstacles, HealthCheck",
        "HealthProblems, warnings, HealthCheck",
        "HealthProblems, explanations, HealthCheck",
        "EngineClock, setRunning, ClockSpeed",
        "EngineClock, skipTo, ClockSpeed"
    })
    void aDecisionHasOneOwner(String type, String method, String owner) {
        assertThat(RUNTIME.stream()
                        .flatMap(each -> each.getAccessesFromSelf().stream())
                        .filter(access ->
                                access.getTargetOwner().getSimpleName().equals(type)
                                        && access.getName().equals(method))
                        .map(access -> access.getOriginOwner().getSimpleName())
                        .filter(caller -> !caller.equals(type)))
                .containsOnly(owner);
    }

    @Test
    void noFeatureReadsTheFlagsOfPeersFromEnvelopes() {
        assertThat(RUNTIME.stream()
                        .flatMap(each -> each.getAccessesFromSelf().stream())
                        .filter(access -> access.getTarget().getFullName().endsWith("Envelope$Disks.flags()"))
                        .map(access -> access.getOriginOwner().getName()))
                .isNotEmpty()
                .allMatch(name -> name.matches(".*\\.internal\\.(core|wire)\\..*"));
    }

    /** Like the package {@code replica}, {@code OfflineReplica} assembles a replica. */
    @Test
    void noFeatureGetsTheWholeCore() {
        noClasses()
                .that()
                .resideOutsideOfPackages("..internal.core..", "..internal.replica")
                .and()
                .doNotHaveSimpleName("OfflineReplica")
                .should()
                .dependOnClassesThat(belongToAnyOf(ReplicaLoop.class, ApplyLane.class, ProposalBatcher.class))
                .check(RUNTIME);
    }
}
