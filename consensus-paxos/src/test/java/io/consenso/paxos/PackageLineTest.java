// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.tests.fixtures.PackageLineContract;
import java.util.List;

/** Checks that the packages of the engine are layered. */
class PackageLineTest extends PackageLineContract {
    PackageLineTest() {
        super("io.consenso.paxos", List.of("wire", "log", "quorum"), PaxosOptions.class);
    }
}
