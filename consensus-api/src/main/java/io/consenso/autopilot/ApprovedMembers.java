// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.Internal;
import io.consenso.PeerId;
import java.util.Set;

/**
 * A source that derives its list from the members, as the directory of the partitions does. A change that an earlier list
 * has begun may end later, so the source must see the result before the autopilot begins the next one.
 *
 * <p>If the list has a new member in place of a voter, the new one catches up without a vote, and one change then replaces the
 * voter. So the source knows each set of voters on the way, and can keep it spread over zones. Other sources do not pair
 * their members, so their groups add first and remove later.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public interface ApprovedMembers extends WantedMembers {
    /**
     * Returns whether this is the present list, and the source has seen the members with this index. Must not block. The
     * autopilot asks again only after an approved change has failed, or has reached the members of the replica.
     */
    boolean approves(Set<PeerId> wanted, long membersIndex);

    /**
     * Sets the task to run after each change of the list. The autopilot does not read this source in each interval,
     * because a process may have thousands of them. If the task throws, run it again later.
     */
    void onChange(Runnable task);
}
