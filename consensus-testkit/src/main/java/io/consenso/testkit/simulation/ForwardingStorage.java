// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.spi.Storage;

/**
 * Forwards all calls to another storage.
 *
 * @deprecated Extend {@link io.consenso.forwarding.ForwardingStorage}, which needs no testkit.
 */
@Deprecated
public abstract class ForwardingStorage extends io.consenso.forwarding.ForwardingStorage {
    /** Creates a wrapper around this storage. */
    protected ForwardingStorage(Storage storage) {
        super(storage);
    }
}
