// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.PeerId;
import io.consenso.runtime.internal.wire.DigestSample;
import org.jspecify.annotations.Nullable;

/** A {@link LoopTask} that owns fields in the envelopes of the engine's frames. While it is idle, they are empty. */
public interface EnvelopeFields {
    /** Returns the flags that this task sets in a frame to the peer. */
    default int flagsFor(PeerId to) {
        return 0;
    }

    /** Returns the digest for a frame to the peer, if one is due. */
    default @Nullable DigestSample digestFor(PeerId to) {
        return null;
    }

    /** Receives the digest in an accepted frame, also while the task is idle. */
    default void onDigest(PeerId from, DigestSample sample) {}
}
