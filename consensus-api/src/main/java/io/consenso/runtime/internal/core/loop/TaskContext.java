// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.apply.AppliedState;
import io.consenso.runtime.internal.core.log.FrameSender;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.spi.LogView;
import java.util.Optional;

/**
 * What every feature may use of the core. It gives no access to the engine, the hard state or the state machine; a feature that
 * needs those gets them in its constructor. Any thread may ask for a part. The other methods are for the loop lane, unless they
 * say otherwise.
 */
public sealed interface TaskContext permits ReplicaLoop {
    /** Returns the state of the protocol after the last poll. Any thread. */
    Progress progress();

    boolean isLeader();

    EntryAppender entries();

    /** Returns whether this replica has no work, and its whole log is committed. */
    boolean isIdle();

    /** Returns the time of the last run with a commit, an open request or a busy task. */
    long busyAtNanos();

    /** Makes all tasks active, after a rare event that any of them may depend on. */
    void activateAll();

    /** Returns the log, with the entries that are not durable yet. */
    LogView tail();

    AppliedState appliedState();

    /** Returns the last index that the apply lane was told to apply, or has restored. */
    long handedToApply();

    /** Returns whether this replica is a member, as far as it knows. Any thread. */
    boolean isMember();

    /** Tells the followers the commit index now, instead of with the next entry. */
    void sendCommitNotices();

    /** Like {@link #progress}, but a stopped replica does not lead and knows no leader. Any thread. */
    Progress reportedProgress();

    boolean isStopping();

    /** Stops the replica for good. Any thread. */
    void halt(Throwable cause);

    /** Returns why the replica has halted. Any thread. */
    Optional<Throwable> fault();

    ReplicaContext context();

    GroupSetup<?> setup();

    Holds holds();

    LoopLane lane();

    FrameSender frames();

    Peers peers();

    EngineClock clock();
}
