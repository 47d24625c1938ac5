// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.base;

import io.consenso.ForeignText;
import io.consenso.Version;
import io.consenso.partitions.proto.SetVersion;
import io.consenso.partitions.proto.VersionPair;
import java.util.Optional;

/** Converts and describes versions. */
public final class Versions {

    private Versions() {}

    public static VersionPair encode(Version version) {
        return VersionPair.newBuilder()
                .setLibrary(version.library())
                .setApplication(version.application())
                .build();
    }

    /** Returns at least {@link Version#FIRST}, also for a missing field. */
    public static Version decode(VersionPair version) {
        return Version.FIRST.union(new Version(version.getLibrary(), version.getApplication()));
    }

    public static String describe(Version version) {
        return "version " + version.application() + " of the application and version " + version.library()
                + " of the library";
    }

    /** Returns why the partitions stay below the version of their newest build, if they do. */
    public static Optional<String> heldBack(SetVersion set) {
        if (decode(set.getLogged()).union(decode(set.getCeiling())).includes(decode(set.getNewestBuild()))) {
            return Optional.empty();
        }
        return Optional.of(
                set.getObstacle().isEmpty()
                        ? "autoRaiseVersion is off; run consenso raise-version"
                        : ForeignText.line(set.getObstacle()));
    }
}
