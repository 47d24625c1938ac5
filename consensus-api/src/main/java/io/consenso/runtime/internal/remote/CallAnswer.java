// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.remote;

import io.consenso.runtime.proto.ClientReply;
import io.consenso.spi.Frame;

/** A reply to a call, with its value beside it. Protocol Buffers would copy a long value twice. */
record CallAnswer(ClientReply.Builder reply, Frame value) {
    CallAnswer(ClientReply.Builder reply) {
        this(reply, Frame.of());
    }
}
