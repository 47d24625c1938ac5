// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples;

import io.consenso.Quantities;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.ArchiveStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags that turn the archive on. */
public final class ArchiveFlags {
    @Option(
            names = "--archive",
            paramLabel = "LOCATION",
            description =
                    "Copy the log and the snapshots to a directory that all nodes share, or to s3://BUCKET/PREFIX.")
    private @Nullable String location;

    @Option(
            names = "--archive-retention",
            paramLabel = "TIME",
            description = "How far back a restore from the archive can go; 7d by default.")
    private @Nullable String retention;

    /** Returns the default options with these flags. Throws {@link IllegalArgumentException} if the flags cannot work. */
    public ReplicaOptions options() {
        ReplicaOptions.Builder options = ReplicaOptions.builder();
        if (location != null) {
            try {
                // Refuses a mistake before any node has stored data.
                ArchiveStore.open(location).close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            options.archive(location);
        }
        if (retention != null) {
            if (location == null) {
                throw new IllegalArgumentException("--archive-retention needs --archive");
            }
            options.archiveRetention(Quantities.parseDuration(retention));
        }
        return options.build();
    }

    /** Checks the flags, and returns them for another process. */
    public List<String> arguments() {
        options();
        List<String> arguments = new ArrayList<>();
        if (location != null) {
            arguments.add("--archive=" + location);
        }
        if (retention != null) {
            arguments.add("--archive-retention=" + retention);
        }
        return arguments;
    }
}
