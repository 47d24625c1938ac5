// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.disk;

import io.consenso.Bytes;

/** A view that shows its tables to {@code consenso get} and {@code scan}. The storage defines requests and replies. */
public interface InspectableView {
    /**
     * Answers a request, with a bounded amount of work.
     *
     * @param bytesMax the length of the longest row that the reply can carry
     */
    Bytes inspect(Bytes request, int bytesMax);
}
