// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.replay;

import io.consenso.Bytes;
import java.util.Optional;

/**
 * What a comparison has found so far.
 *
 * @param firstIndex the first compared entry, or 0
 * @param lastIndex the last compared entry, which has the difference if there is one
 */
public record Verdict(long firstIndex, long lastIndex, Optional<String> difference, Optional<Bytes> command) {
    static final Verdict NONE = new Verdict(0, 0, Optional.empty(), Optional.empty());

    Verdict sameAt(long index) {
        return new Verdict(firstIndex == 0 ? index : firstIndex, index, Optional.empty(), Optional.empty());
    }

    Verdict differsAt(long index, String text, Optional<Bytes> cause) {
        return new Verdict(firstIndex == 0 ? index : firstIndex, index, Optional.of(text), cause);
    }
}
