// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

/**
 * What a replica understands, or what all members of a group understand. A group starts with {@link #FIRST}. Its version
 * rises when all members support a higher one, and never sinks.
 *
 * @param library the formats of Consenso itself, from 1; see {@code ReplicaOptions.libraryVersion}
 * @param application the commands and snapshots of the application, from 1; see {@code ReplicaOptions.version}
 */
public record Version(int library, int application) {
    /** The version of a group before its log has any other. */
    public static final Version FIRST = new Version(1, 1);

    /** Returns whether a replica that supports this version understands a group of the other version. */
    public boolean includes(Version other) {
        return library >= other.library && application >= other.application;
    }

    /** Returns the version that replicas of this and of the other version support. */
    public Version common(Version other) {
        return new Version(Math.min(library, other.library), Math.min(application, other.application));
    }

    /** Returns the lowest version that includes both. */
    public Version union(Version other) {
        return new Version(Math.max(library, other.library), Math.max(application, other.application));
    }
}
