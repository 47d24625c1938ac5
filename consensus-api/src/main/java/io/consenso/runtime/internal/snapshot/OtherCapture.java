// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import java.util.function.BooleanSupplier;

/** Work that also captures the state. A state machine need not support two snapshots at once. Apply lane only. */
public interface OtherCapture {
    /** Sets what tells that a snapshot is in progress, and what runs when this work has released its own. */
    void takeTurnsWith(BooleanSupplier isOtherCapturing, Runnable afterRelease);

    boolean holdsSnapshot();

    /** Ends the running work soon, so that it releases the state. Any thread. */
    void cancel();
}
