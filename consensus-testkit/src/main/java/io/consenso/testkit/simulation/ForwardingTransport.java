// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.spi.Transport;

/**
 * Forwards all calls to another transport.
 *
 * @deprecated Extend {@link io.consenso.forwarding.ForwardingTransport}, which needs no testkit.
 */
@Deprecated
public abstract class ForwardingTransport extends io.consenso.forwarding.ForwardingTransport {
    /** Creates a wrapper around this transport. */
    protected ForwardingTransport(Transport transport) {
        super(transport);
    }
}
