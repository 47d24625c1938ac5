// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Bytes;
import io.consenso.spi.MalformedFrameException;

/** Finds the entries that a seal covers. Its writer has applied them, so they are committed. */
public final class SealedIndex {
    private SealedIndex() {}

    /** Returns the last entry in a seal, or 0 if the seal is empty. */
    public static long of(Bytes seal) throws MalformedFrameException {
        long index = 0;
        if (!seal.isEmpty()) {
            SealReader reader = new SealReader(seal);
            var _ = reader.build();
            while (reader.hasMore()) {
                index = Math.max(index, reader.entry().index());
            }
        }
        return index;
    }
}
