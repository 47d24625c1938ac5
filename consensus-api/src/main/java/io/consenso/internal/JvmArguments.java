// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal;

import java.util.List;
import java.util.Optional;

/** Reads the arguments of the JVM by reflection, so that the library also runs without the module {@code java.management}. */
public final class JvmArguments {
    private JvmArguments() {}

    /** Returns empty if that module is missing. */
    public static Optional<List<?>> read() {
        try {
            Object runtime = Class.forName("java.lang.management.ManagementFactory")
                    .getMethod("getRuntimeMXBean")
                    .invoke(null);
            Object arguments = Class.forName("java.lang.management.RuntimeMXBean")
                    .getMethod("getInputArguments")
                    .invoke(runtime);
            return arguments instanceof List<?> list ? Optional.of(list) : Optional.empty();
        } catch (ReflectiveOperationException | LinkageError _) {
            return Optional.empty();
        }
    }
}
