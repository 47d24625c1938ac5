// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.consenso.runtime.ReplicaListener;
import io.consenso.runtime.ReplicaOptions;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the packages are layered: each imports only packages to its left. */
class PackageLineTest {
    private static final List<String> LINE = List.of(
            "io.consenso.internal.race",
            "io.consenso.internal.stack",
            "io.consenso",
            "io.consenso.spi..",
            "io.consenso.forwarding",
            "io.consenso.internal",
            "io.consenso.internal.advice",
            "io.consenso.internal.calls",
            "io.consenso.internal.codec",
            "io.consenso.internal.disk",
            "io.consenso.internal.flow",
            "io.consenso.internal.json",
            "io.consenso.internal.metrics",
            "io.consenso.internal.query",
            "io.consenso.internal.version",
            "io.consenso.internal.memory",
            "io.consenso.engine.proto..",
            "io.consenso.engine",
            "io.consenso.engine.parts..",
            "io.consenso.runtime..",
            "io.consenso.client..",
            "io.consenso.autopilot..");

    private static final String RUNTIME = "io.consenso.runtime";

    /** The core, and what it is built on. */
    private static final List<String> CORE = inRuntime("wire node core core.log core.request core.apply core.loop");

    private static final List<String> FEATURES =
            inRuntime("files snapshot bootstrap space leadership quiescence health version membership"
                    + " clock outcome.divergence outcome.finality history.store feed timer history.scan effects expiry"
                    + " prefetch"
                    + " outcome.check migration history.archive erasure repair history.restore history.commandlog"
                    + " remote");

    private static final List<String> RUNTIME_LINE = Stream.of(CORE, FEATURES, inRuntime("replica history.replay"))
            .flatMap(List::stream)
            .toList();

    private static final int CLASSES_MAX = 30;

    private static final JavaClasses CLASSES = new ClassFileImporter().importPath("target/classes");

    @ParameterizedTest(name = "{0} imports nothing of {1}")
    @MethodSource("packagesAndHigherLayers")
    void importsOnlyLowerLayers(String origin, List<String> right) {
        noClasses()
                .that()
                .resideInAPackage(origin)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(right.toArray(String[]::new))
                .allowEmptyShould(true)
                .check(CLASSES);
    }

    @Test
    void theCoreImportsNoFeature() {
        String[] core = CORE.toArray(String[]::new);
        noClasses()
                .that()
                .resideInAnyPackage(core)
                .should()
                .dependOnClassesThat(resideInAPackage(RUNTIME + ".internal..")
                        .and(not(JavaClass.Predicates.resideInAnyPackage(core))))
                .check(CLASSES);
    }

    @Test
    void everyPackageHasALayer() {
        classes()
                .should()
                .resideInAnyPackage(LINE.toArray(String[]::new))
                .allowEmptyShould(true)
                .check(CLASSES);
    }

    @Test
    void everyPackageOfTheRuntimeHasALayer() {
        classes()
                .that()
                .resideInAPackage(RUNTIME + ".internal..")
                .should()
                .resideInAnyPackage(RUNTIME_LINE.toArray(String[]::new))
                .check(CLASSES);
    }

    @Test
    void noInternalPackageHasTooManyClasses() {
        Map<String, Long> counts = CLASSES.stream()
                .filter(resideInAPackage("..internal.."))
                .filter(type -> type.isTopLevelClass() && !type.getSimpleName().equals("package-info"))
                .collect(Collectors.groupingBy(JavaClass::getPackageName, Collectors.counting()));
        assertThat(counts.keySet()).containsAll(RUNTIME_LINE);
        counts.forEach((name, count) -> assertThat(count).as(name).isLessThanOrEqualTo(CLASSES_MAX));
    }

    @Test
    void theInternalsKnowOnlyOptionsAndListenerOfThePublicRuntime() {
        noClasses()
                .that()
                .resideInAPackage(RUNTIME + ".internal..")
                .should()
                .dependOnClassesThat(
                        resideInAPackage(RUNTIME).and(not(belongToAnyOf(ReplicaOptions.class, ReplicaListener.class))))
                .check(CLASSES);
    }

    /** The package for advice only writes messages, and gives no access to a group. */
    @Test
    void theAutopilotUsesOnlyThePublicApi() {
        noClasses()
                .that()
                .resideInAPackage("io.consenso.autopilot..")
                .should()
                .dependOnClassesThat(JavaClass.Predicates.resideInAnyPackage(
                                "io.consenso..internal..", "io.consenso.runtime.proto..", "io.consenso.engine..")
                        .and(not(resideInAPackage("io.consenso.internal.advice"))))
                .check(CLASSES);
    }

    /** The runtime must not depend on the building blocks of engines. */
    @Test
    void runtimeDoesNotDependOnEngineParts() {
        noClasses()
                .that()
                .resideInAnyPackage("io.consenso.runtime..", "io.consenso.client..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.consenso.engine.parts..")
                .check(CLASSES);
    }

    static Stream<Arguments> packagesAndHigherLayers() {
        return Stream.of(LINE, RUNTIME_LINE)
                .flatMap(line -> IntStream.range(0, line.size() - 1)
                        .mapToObj(i -> Arguments.of(line.get(i), line.subList(i + 1, line.size()))));
    }

    private static List<String> inRuntime(String names) {
        return Stream.of(names.split(" "))
                .map(name -> RUNTIME + ".internal." + name)
                .toList();
    }
}
