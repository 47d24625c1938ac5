// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import io.consenso.Version;

/** Compares the version that a group uses with the one that a replica supports. */
public final class SupportedVersion {
    private SupportedVersion() {}

    /**
     * Throws {@link IllegalArgumentException} if this build does not understand a version that the group uses. The
     * replica must then halt before it reads anything else.
     */
    public static void require(Version group, Version own) {
        if (!own.includes(group)) {
            throw new IllegalArgumentException("the group uses " + describe(group) + ", but this build only supports "
                    + describe(own) + "; start this replica with " + remedy(group, own));
        }
    }

    public static String remedy(Version group, Version supported) {
        return group.library() > supported.library()
                ? "a build and a libraryVersion that support it"
                : "the newer build";
    }

    public static String describe(Version version) {
        return "version " + version.application() + " of the application and version " + version.library()
                + " of the library";
    }
}
