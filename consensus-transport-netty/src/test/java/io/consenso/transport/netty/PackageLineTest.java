// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.consenso.tests.fixtures.PackageLineContract;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the packages of the transport are small and layered. */
class PackageLineTest extends PackageLineContract {
    private static final String PUBLIC = "io.consenso.transport.netty";

    PackageLineTest() {
        super(
                PUBLIC,
                List.of("report", "thread", "wire", "flow", "tls", "dns", "connection"),
                NettyOptions.class,
                TlsOptions.class,
                Resolver.class,
                NettyStats.class);
    }

    @Test
    void thePublicPackageIsSmall() {
        assertThat(topLevelClasses(PUBLIC)).hasSizeBetween(1, CLASSES_MAX);
    }

    @Test
    void everyOtherClassIsInternalOrGenerated() {
        classes()
                .should()
                .resideInAnyPackage(PUBLIC, PUBLIC + ".internal..", PUBLIC + ".proto")
                .check(new ClassFileImporter().importPath(COMPILED));
    }

    @Test
    void onlyThePublicPackageIsExported() throws IOException {
        assertThat(exports()).containsExactly(PUBLIC);
    }
}
