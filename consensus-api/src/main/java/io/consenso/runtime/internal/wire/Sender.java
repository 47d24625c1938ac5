// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import io.consenso.PeerId;
import io.consenso.spi.Frame;

/** Sends frames to peers. */
public interface Sender {
    void send(PeerId to, Envelope.Kind kind, Frame content);
}
