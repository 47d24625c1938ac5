// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trace;

import io.consenso.Bytes;
import io.consenso.runtime.internal.wire.Envelope;

/** Labels the frames in a recorded {@link Trace}. Called once for each frame, only while the trace records. */
@FunctionalInterface
public interface FrameLabels {
    /** The number of bytes that the runtime puts before the content of each frame (docs/internals/wire-format.md). */
    int PREFIX = Envelope.LENGTH;

    /**
     * Returns a name without spaces, which identifies the kind of frame, and optionally a space and details: "Append
     * term=3 entries=1". Must depend on the arguments alone and must not throw.
     */
    String label(String group, Bytes frame);
}
