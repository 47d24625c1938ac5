// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.transport.netty.NettyOptions;

/** A bean that changes the options of the transport, on a member and on a remote client. Several apply in their order. */
@FunctionalInterface
public interface NettyOptionsCustomizer {
    /** Changes the options, which already have the values of the properties. */
    void customize(NettyOptions.Builder options);
}
