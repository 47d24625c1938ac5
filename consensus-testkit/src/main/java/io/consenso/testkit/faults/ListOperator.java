// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.faults;

import io.consenso.Internal;
import io.consenso.PeerId;

/** The operator of a group with an autopilot, as far as faults need it. It only changes the list of the wanted members. */
@Internal
public interface ListOperator {
    /** Takes a node from the list. Returns false if it is not there, or if the others cannot be a group. */
    boolean remove(PeerId peer);

    /** Puts a node on the list. */
    void add(PeerId peer);

    /** Returns whether a fault may damage this disk now. */
    boolean mayLoseDisk(PeerId peer);

    /** Records that this disk is damaged, until it is repaired or replaced. */
    void diskDamaged(PeerId peer);

    /** Records that the damage of this disk is gone. */
    void diskRepaired(PeerId peer);

    /** Returns whether the voters are the nodes on the list. */
    boolean hasWantedVoters();
}
