// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.Version;
import io.consenso.partitions.internal.base.Versions;
import io.consenso.partitions.proto.Picture;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Formats the builds of members, and the versions in effect on them. */
final class VersionText {
    private VersionText() {}

    /** The version that all partitions share, and why it stays below that of the newest build, if it does. */
    record OfPartitions(
            int library, int application, @Nullable String heldBack) {
        static Optional<OfPartitions> in(Picture picture) {
            Version logged = Versions.decode(picture.getVersion().getLogged());
            String reason = Versions.heldBack(picture.getVersion()).orElse(null);
            return picture.hasVersion()
                    ? Optional.of(new OfPartitions(logged.library(), logged.application(), reason))
                    : Optional.empty();
        }

        Optional<String> line() {
            return Optional.ofNullable(heldBack)
                    .map(reason ->
                            "The partitions keep version " + of(new Version(library, application)) + ": " + reason);
        }
    }

    /** Returns one line for all members with the same build and version; none if there has been no upgrade to show. */
    static List<String> lines(List<GroupStatus.Row> rows) {
        Map<String, Set<String>> ids = new TreeMap<>();
        boolean isUpgraded = false;
        for (GroupStatus.Row row : rows) {
            Version build = row.build();
            Version version = row.version();
            if (build != null && !row.outside()) {
                isUpgraded |= build.application() > 1 || (version != null && !version.equals(build));
                String text = of(build) + (version == null ? "" : "; version in effect: " + of(version));
                ids.computeIfAbsent(text, _ -> new TreeSet<>()).add(row.id());
            }
        }
        if (!isUpgraded) {
            return List.of();
        }
        return ids.entrySet().stream()
                .map(each -> "Build of " + String.join(", ", each.getValue()) + ": " + each.getKey())
                .toList();
    }

    static String of(Version version) {
        return version.application() + " (library " + version.library() + ")";
    }
}
