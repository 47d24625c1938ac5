// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.tests.fixtures.PackageLineContract;
import java.util.List;

/** Checks that the packages of the service are layered. */
class PackageLineTest extends PackageLineContract {
    PackageLineTest() {
        super("io.consenso.coordination.service", List.of("state"));
    }
}
