// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import io.consenso.PeerId;

/**
 * Another name for variables and parameters that hold an {@link Envelope}.
 *
 * @param <M> the engines' messages
 * @deprecated Use {@link Envelope}.
 */
@Deprecated
public sealed interface Letter<M> permits Envelope {
    PeerId from();

    PeerId to();

    M message();
}
