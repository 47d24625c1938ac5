// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.Addresses;
import io.consenso.Membership;
import io.consenso.PeerId;

/** The kinds and addresses of members, as operators read and write them. */
final class MemberText {
    private MemberText() {}

    /** Returns "voter", "witness", "learner", or "joining" for a member that the change in progress adds. */
    static String kind(Membership members, PeerId member) {
        if (members.isVoter(member)) {
            return members.isWitness(member) ? "witness" : "voter";
        }
        return members.learners().contains(member) ? "learner" : "joining";
    }

    /**
     * Returns the address of a new member as a group stores it. An empty text selects the address that each transport
     * was given.
     *
     * @throws IllegalArgumentException if the text is no address
     */
    static String address(String text) {
        return text.isEmpty() ? text : Addresses.format(Addresses.parse(text));
    }
}
