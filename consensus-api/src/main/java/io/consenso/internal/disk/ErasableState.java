// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.disk;

import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;

/** The feature of a state in files that can remove deleted and overwritten data from them. */
public interface ErasableState {
    /**
     * Returns the steps after which the live files and later captures contain nothing that was deleted before the first
     * step. Apply lane.
     *
     * @param availableBytes how many more bytes the files may take
     */
    List<Step> erasure(LongSupplier availableBytes);

    /** Does a part of a step. */
    interface Attempt {
        /** Returns false if the step needs another attempt. */
        boolean run() throws IOException;
    }

    /**
     * A step of an erasure.
     *
     * @param activity completes the sentence "The member is still ..."
     * @param isOnApplyLane whether it runs between commands and is short. Otherwise it runs beside them and may block
     * @param progress changes while the work advances. A step fails only if it has not advanced for a long time
     */
    record Step(String activity, boolean isOnApplyLane, Attempt attempt, LongSupplier progress) {
        /** Creates a step that only waits, or does all its work in one attempt. */
        public Step(String activity, boolean isOnApplyLane, Attempt attempt) {
            this(activity, isOnApplyLane, attempt, () -> 0);
        }
    }
}
