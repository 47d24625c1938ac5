// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.archivetrial;

import io.consenso.GroupIdentity;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.tests.runtime.archivetrial.Chronicle.State;
import java.util.List;
import java.util.Set;

/**
 * What a group has gone through until it lost all its disks.
 *
 * @param states all its states, also those that it has inherited
 * @param firstIndex from where on the archive must have it, within the retention
 * @param lastIndex an entry that was acknowledged five seconds before the end
 * @param gap where the group has exceeded the bound of the backlog
 * @param gapsOfNewLeaders each from the entry that the advice of a leader has named, to the snapshot from which it had caught up
 * @param migrating entries at which a migration was under way
 */
record PastHistory(
        GroupIdentity identity,
        List<State> states,
        long firstIndex,
        long lastIndex,
        Gap gap,
        Set<Gap> gapsOfNewLeaders,
        List<Long> migrating,
        long endMillis) {
    /** The entries between these two may be missing. */
    record Gap(long after, long before) {
        static final Gap NONE = new Gap(0, 0);

        boolean contains(long index) {
            return after < index && index < before;
        }
    }

    State at(Moment moment) {
        return states.stream().filter(state -> isIn(state, moment)).reduce(State.EMPTY, (_, later) -> later);
    }

    private static boolean isIn(State state, Moment moment) {
        return state.index() <= moment.index() && state.timeMillis() <= moment.timeMillis();
    }
}
