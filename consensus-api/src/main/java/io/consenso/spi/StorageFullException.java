// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import java.io.IOException;

/**
 * Thrown by a {@link Storage} that has no space for a write. Nothing was written, and the storage remains usable. The
 * node keeps its writes in their order and tries again, twice per second. A write that only compacts logs must not
 * throw this, because it is what frees space.
 */
public final class StorageFullException extends IOException {
    private static final long serialVersionUID = 1;

    /** @param message says how much space is needed, in one line */
    public StorageFullException(String message) {
        super(message);
    }
}
