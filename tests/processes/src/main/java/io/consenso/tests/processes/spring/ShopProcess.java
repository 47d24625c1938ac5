// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.spring;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.consenso.tests.processes.cluster.BootProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A process of the shop, whose log shows the runs of its work. */
final class ShopProcess extends BootProcess {
    private static final List<String> LOGGING = List.of(
            "--logging.pattern.console=" + Run.LOG_PATTERN,
            "--logging.level.net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor=debug");

    ShopProcess(String id, Path jar, Path log, List<String> properties) {
        super(id, jar, log, Stream.concat(LOGGING.stream(), properties.stream()).toList());
    }

    List<Run> runs(String work) throws IOException {
        String text = Files.readString(log(), ISO_8859_1);
        // The last line may be incomplete.
        return Run.parse(
                id(),
                work,
                text.substring(0, text.lastIndexOf('\n') + 1).lines().toList());
    }

    /** Returns a metric of the replica of the stock. Throws if there is none. */
    double metric(String name) {
        return metric("stock", name);
    }
}
