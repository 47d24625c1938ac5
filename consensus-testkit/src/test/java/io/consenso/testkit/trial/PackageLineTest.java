// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial;

import io.consenso.tests.fixtures.PackageLineContract;
import java.util.List;

/** Checks that the packages of the trials are layered. */
class PackageLineTest extends PackageLineContract {
    PackageLineTest() {
        super(
                "io.consenso.testkit.trial",
                List.of("environment", "check", "driver", "load", "operator", "run", "partitions"),
                Workload.class,
                TrialReport.class);
    }
}
