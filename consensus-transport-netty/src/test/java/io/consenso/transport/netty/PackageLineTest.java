// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleDescriptor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the packages are small and layered: each imports only packages to its left. */
class PackageLineTest {
    private static final String PUBLIC = "io.consenso.transport.netty";
    private static final int CLASSES_MAX = 25;

    private static final List<String> LINE = Stream.of("report", "thread", "wire", "flow", "tls", "dns", "connection")
            .map(name -> PUBLIC + ".internal." + name)
            .toList();

    private static final JavaClasses CLASSES = new ClassFileImporter().importPath("target/classes");

    @ParameterizedTest
    @MethodSource("layers")
    void importsOnlyLowerLayers(String layer) {
        List<String> higher = LINE.subList(LINE.indexOf(layer) + 1, LINE.size());
        noClasses()
                .that()
                .resideInAPackage(layer)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(higher.toArray(String[]::new))
                .check(CLASSES);
    }

    @ParameterizedTest
    @MethodSource("packages")
    void hasFewClasses(String name) {
        assertThat(CLASSES.getPackage(name).getClasses())
                .filteredOn(JavaClass::isTopLevelClass)
                .map(JavaClass::getSimpleName)
                .filteredOn(each -> !each.equals("package-info"))
                .hasSizeBetween(1, CLASSES_MAX);
    }

    @Test
    void everyPackageHasALayer() {
        classes()
                .that()
                .resideOutsideOfPackage(PUBLIC + ".proto")
                .should()
                .resideInAnyPackage(packages().toArray(String[]::new))
                .check(CLASSES);
    }

    @Test
    void theInternalsKnowOnlyOptionsAndStatsOfThePublicTypes() {
        noClasses()
                .that()
                .resideInAPackage(PUBLIC + ".internal..")
                .should()
                .dependOnClassesThat(resideInAPackage(PUBLIC)
                        .and(not(
                                belongToAnyOf(NettyOptions.class, TlsOptions.class, Resolver.class, NettyStats.class))))
                .check(CLASSES);
    }

    @Test
    void onlyThePublicPackageIsExported() throws IOException {
        try (InputStream in = Files.newInputStream(Path.of("target/classes/module-info.class"))) {
            assertThat(ModuleDescriptor.read(in).exports())
                    .map(ModuleDescriptor.Exports::source)
                    .containsExactly(PUBLIC);
        }
    }

    static List<String> layers() {
        return LINE;
    }

    static Stream<String> packages() {
        return Stream.concat(LINE.stream(), Stream.of(PUBLIC));
    }
}
