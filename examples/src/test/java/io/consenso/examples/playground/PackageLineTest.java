// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.tests.fixtures.PackageLineContract;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the packages of the playground are small and layered. */
class PackageLineTest extends PackageLineContract {
    PackageLineTest() {
        super("io.consenso.examples.playground", List.of("run", "algorithm", "style"));
    }

    /** The examples have no list of exports. If they get one, delete this method. */
    @Test
    @Override
    public void noInternalPackageIsExported() {
        assertThat(COMPILED.resolve("module-info.class")).doesNotExist();
    }
}
