// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.Internal;

/**
 * How the configuration of a member differs from the others at its next starts.
 *
 * @param kind what differs
 * @param number selects one of several configurations of this kind
 */
@Internal
public record MemberSetup(Kind kind, long number) {
    /** The same configuration as all others. */
    public static final MemberSetup AGREED = new MemberSetup(Kind.AGREED, 0);

    /** What differs. */
    public enum Kind {
        /** Nothing. */
        AGREED,
        /** Timeouts and bounds. They may differ between members. */
        OTHER_LIMITS,
        /** The build. It supports only older versions of commands, and must not start if the group has a newer one. */
        OLDER_BUILD,
        /** The voters. They must not differ: the replica must refuse to start once the group is formed. */
        OTHER_VOTERS,
        /** Settings of the engine that must not differ either, such as the sizes of quorums. */
        OTHER_SETTINGS
    }
}
