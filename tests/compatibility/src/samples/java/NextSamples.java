// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import java.util.Map;

/** Writes the formats that no release has yet. */
public final class NextSamples {
    private static final Map<String, WriteSamples.Program> PROGRAMS = Map.of();

    private NextSamples() {}

    public static void main(String[] args) throws Exception {
        WriteSamples.run(NextSamples.class, PROGRAMS, args);
    }
}
